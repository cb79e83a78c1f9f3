// What a person has to know after `ci init` about the drills that each job selects.
import { type CiJob, NIGHTLY, WEEKLY } from './job-plan.ts';
import { CI, type CiKind } from './kinds.ts';

export const stepsForTags = (kind: CiKind, plan: CiJob): string[] => [
  ...stepsForSchedules(kind, plan),
  ...(CI[kind].inCheckout ? stepsForPullRequests(kind, plan) : []),
];

const regenerate = (kind: CiKind): string => `run \`swarm-drill ci init ${kind} --force\``;

function stepsForSchedules(kind: CiKind, { schedules, schedulesSmoke, smoke }: CiJob): string[] {
  const missing = [NIGHTLY, WEEKLY].filter((one) => !schedules.includes(one)).map(({ tag }) => tag);
  return [
    ...(schedulesSmoke
      ? [
          `No drill has the tag nightly, so the nightly job runs the drills with the tag smoke (currently ${smoke?.names.join(', ')}). To test a real backup every night, see docs/guides/3-last-nights-backup.md.`,
        ]
      : []),
    ...missing.map(
      (tag) =>
        `No drill has the tag ${tag}, so it has no schedule. After you add such a drill, ${regenerate(kind)}.`,
    ),
  ];
}

export function stepsForPullRequests(kind: CiKind, { smoke, schedules }: CiJob): string[] {
  if (!smoke)
    return [
      `No drill has the tag smoke, so pull requests are not tested. To test them, add \`tags: [smoke]\` to a drill that needs no production secret, and ${regenerate(kind)}. ` +
        'docs/guides/2-backup-job.md shows how to write such a drill.',
    ];
  const missing = [...smoke.needs.secrets.map(({ file }) => file), ...smoke.needs.variables];
  return [
    `On pull requests, CI runs the drills that have the tag \`smoke\` (currently ${smoke.names.join(', ')}). If these drills use an image that you build yourself, add the build command to the generated file. A comment in it says where.`,
    ...(missing.length > 0
      ? [
          `Pull requests get no secrets, but the drills with the tag smoke read ${missing.join(', ')}. Give those drills test values instead, under \`env\`, \`env-files\` or \`secrets\` in the drill file.${schedules.length > 0 ? ' The steps below store the real secrets for the scheduled drills.' : ''}`,
        ]
      : []),
  ];
}
