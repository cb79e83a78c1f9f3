// What a person has to do after `ci init` so that the job for pull requests tests something.
import type { Drill } from '../../../drill/plan.ts';
import { findJobNeeds } from './job-needs.ts';

/** @param directory of the project */
export async function stepsForPullRequests(drills: readonly Drill[], directory: string): Promise<string[]> {
  const smoke = drills.filter(({ plan }) => plan.tags?.includes('smoke'));
  if (smoke.length === 0)
    return [
      'No drill has the tag smoke, so the job for pull requests tests nothing and shows a warning. Add `tags: [smoke]` to a drill that needs ' +
        'no production secret. docs/guides/2-backup-job.md shows how to write such a drill.',
    ];
  const { secrets, variables } = await findJobNeeds(smoke, directory);
  const missing = [...secrets.map(({ file }) => file), ...variables];
  return [
    `On pull requests, CI runs the drills that have the tag \`smoke\` (currently ${smoke.map(({ name }) => name).join(', ')}). If these drills use an image that you build yourself, add the build command to the generated file, at the comment "Build your own images here".`,
    ...(missing.length > 0
      ? [
          `Pull requests get no secrets, but the drills with the tag smoke read ${missing.join(', ')}. Give those drills test values instead, under \`env\` in the drill file or in a committed file. The steps below store the real secrets for the scheduled drills.`,
        ]
      : []),
  ];
}
