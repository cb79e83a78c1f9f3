// Checks for what no comparison shows, since each backup before was the same: a part that is empty, only a link, or in the backup and not restored.
import { posix } from 'node:path';
import { runInVolume } from '../../../lab/containers/volume.ts';
import { advised } from '../../../model/advised-text.ts';
import type { Check } from '../../../model/check.ts';
import { count } from '../../../support/count.ts';
import { excuse } from '../application/findings.ts';
import { nameOf } from '../../../project/compose/names.ts';
import { homeOf, servicesOf } from '../../deploy/session.ts';
import type { FilesTarget, Target } from '../../../project/drill-file/targets.ts';
import { adviseOnEmpty, findEmptyParts } from '../../locate/origins/came-back-empty.ts';
import { isPerTask } from '../../../project/mounts/data.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { type Tops, topsOf } from '../../locate/top-folders.ts';
import { adviseOnUnused, describeUnused } from '../../locate/unused.ts';
import { isAsInProduction } from './matches-production.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';

/** Returns a check only where something is open. */
export const lacksNothing = (restored: RestoredStacks, context?: CheckContext): Check[] => [
  ...nothingIsEmpty(restored, context),
  ...linksLeadToData(restored),
  ...allIsUsed(restored),
  ...replicasHaveData(restored),
];

const unproven = (check: Pick<Check, 'kind' | 'subject' | 'name' | 'required'>, reason: string): Check => ({
  ...check,
  doesNotProve: '',
  covers: [],
  observe: async () => ({ unproven: reason }),
});

function topsIn({ data, found }: RestoredStacks, target: Target): Tops | undefined {
  const entry = data.entries.get(target.name);
  if (target.kind === 'files') return entry?.kind === 'files' ? entry.tops : undefined;
  const { item } = found.stored.find((one) => one.target.name === target.name) ?? {};
  return target.kind === 'load' && item?.kind === 'directory' ? topsOf(item.entries) : undefined;
}

function describeEmpty(name: string, target: Target, tops: Tops | undefined): string {
  if (target.kind === 'empty')
    return `nothing was restored to ${name}, because \`swarm-drill init\` found no data for it in the backup. You have not yet confirmed that it should be empty`;
  return tops?.hasFiles && !tops.hasData
    ? `all files in ${name} are empty (0 bytes) after the restore`
    : `${name} is empty after the restore`;
}

const joinTexts = (parts: readonly { readonly text: string }[]): string =>
  parts.map(({ text }) => text).join('; ');

function nothingIsEmpty(restored: RestoredStacks, context?: CheckContext): Check[] {
  const { targets, session } = restored;
  const parts = targets.flatMap((target) => {
    const tops = topsIn(restored, target);
    const arrived = restored.data.entries.get(target.name);
    return findEmptyParts(target, tops, { targets, stacks: session.stacks }).map((name) => ({
      name,
      entry: target.name,
      hasFailed: arrived?.kind === 'files' && arrived.compared === 0,
      text: describeEmpty(name, target, tops),
    }));
  });
  if (parts.length === 0) return [];
  const check: Check = {
    kind: 'places-have-data',
    name: 'no restored volume is empty',
    required: true,
    doesNotProve: '',
    covers: [],
    async observe() {
      const matches = await Promise.all(parts.map(({ entry }) => isAsInProduction(restored, entry)));
      const all = parts.filter((_, index) => !matches[index]);
      // A target without any file has already failed `files-arrived`. Next to others, it would only be repeated.
      const open = all.every(({ hasFailed }) => hasFailed) ? all : all.filter(({ hasFailed }) => !hasFailed);
      if (open.length > 0)
        return {
          unproven: advised(
            joinTexts(open),
            adviseOnEmpty(
              open.map(({ name }) => name),
              context,
            ),
          ),
        };
      return { compared: parts.length, differences: [], findings: [excuse(joinTexts(parts))] };
    },
  };
  return [check];
}

const linksLeadToData = (restored: RestoredStacks): Check[] =>
  restored.targets
    .filter((target): target is FilesTarget => target.kind === 'files' && !target.forRunbook)
    .filter((target) => topsIn(restored, target)?.areLinks)
    .map(({ name, source, services }) => ({
      kind: 'links-lead-to-data',
      subject: name,
      name: `${name}: its symlinks point to restored data`,
      required: true,
      doesNotProve: 'that symlinks below its top level resolve',
      covers: [],
      async observe() {
        const { session } = restored;
        const volume = { swarm: session.swarm, node: homeOf(session, services), name: source };
        const argv = ['find', '/volume', '-maxdepth', '1', '-type', 'l', '-printf', '%l\\0'];
        const links = (await runInVolume(volume, '/volume:ro', argv, 'volume-unreadable'))
          .split('\0')
          .slice(0, -1);
        const mounted = servicesOf(session)
          .filter(({ fullName }) => services.includes(fullName))
          .flatMap(({ mounts }) => mounts.map(({ target }) => target));
        const isLost = (link: string): boolean =>
          link.startsWith('/')
            ? !OF_IMAGES.test(link) && !mounted.some((path) => isWithin(link, path))
            : posix.normalize(link).startsWith('..');
        const { length } = links.filter(isLost);
        if (length === 0) return { compared: links.length, differences: [] };
        return {
          unproven: advised(
            `${name} has ${count(length, 'symlink')} to data outside the restored directory, and that data was not restored`,
            'To see where the symlinks point, run `ls -l` in that directory in production. Then change the backup job so that it also saves that data',
          ),
        };
      },
    }));

/** Where images have their programs, and devices. */
const OF_IMAGES = /^\/(?:usr|etc|dev|proc|app|lib)\//;

function allIsUsed({ found: { unused = [] } }: RestoredStacks): Check[] {
  const [first] = unused;
  if (!first) return [];
  const reason = `no restore target covers ${unused.slice(0, SHOWN_UNUSED).map(describeUnused).join(', ')}`;
  const more = unused.length > SHOWN_UNUSED ? ` and ${unused.length - SHOWN_UNUSED} more` : '';
  return [
    unproven(
      { kind: 'backup-all-used', name: 'everything in the backup is restored', required: first.isNeeded },
      advised(`${reason}${more}`, `In the drill file, ${adviseOnUnused(first)}`),
    ),
  ];
}

const SHOWN_UNUSED = 10;

/** No drill can do better with one copy in the backup, so that this decides no verdict. */
const replicasHaveData = ({ session, targets }: RestoredStacks): Check[] =>
  session.stacks.flatMap((stack) =>
    stack.volumes.flatMap((volume) => {
      const isRestored = targets.some((one) => one.kind === 'files' && one.source === volume.fullName);
      const isLocal = (volume.driver ?? 'local') === 'local' && volume.driverOptions['type'] === undefined;
      const service = stack.services.find(
        ({ fullName, mode, replicas, mounts }) =>
          !session.leftOut.has(fullName) &&
          mounts.some(({ source, readOnly }) => source === volume.name && !readOnly) &&
          (mode === 'global' || (replicas > 1 && isPerTask(String(volume.fields['name'])))),
      );
      if (!isRestored || !isLocal || !service) return [];
      const each = service.mode === 'global' ? 'each node' : `each of its ${service.replicas} tasks`;
      const reason = advised(
        `${service.name} has a separate volume for ${each}, but the drill restored only one of them`,
        'If the volumes differ in production, back up each of them',
      );
      const subject = nameOf(volume, session.stacks);
      return unproven(
        {
          kind: 'replicas-have-data',
          subject,
          name: `${subject}: each replica has its data`,
          required: false,
        },
        reason,
      );
    }),
  );
