// Checks for what no comparison shows, since each backup before was the same: a part that is empty, only a link, or in the backup and not restored.
import { posix } from 'node:path';
import { runInVolume } from '../../../lab/containers/volume.ts';
import type { Check, Observation } from '../../../model/check.ts';
import { type Finding, joinMessages, withAdvice } from '../../../model/finding.ts';
import { observed, unproven } from '../../../model/observation.ts';
import { asInProduction } from '../application/excuse.ts';
import { homeOf, servicesOf } from '../../deploy/session.ts';
import type { FilesTarget, Target } from '../../../project/drill-file/targets.ts';
import { findEmptyParts } from '../../locate/origins/came-back-empty.ts';
import { adviseOnEmpty, found as foundInOrigins } from '../../locate/origins/wording.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { type Tops, topsOf } from '../../locate/top-folders.ts';
import { found as foundInBackup } from '../../locate/wording/unused.ts';
import { isAsInProduction } from './matches-production.ts';
import { replicasHaveData } from './replicas.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';
import {
  ALL_IS_USED,
  found,
  LINKS_DO_NOT_PROVE,
  nameLinksCheck,
  NOTHING_IS_EMPTY,
} from './wording/lacks-nothing.ts';

/** Returns a check only where something is open. */
export const lacksNothing = (restored: RestoredStacks, context?: CheckContext): Check[] => [
  ...nothingIsEmpty(restored, context),
  ...linksLeadToData(restored),
  ...allIsUsed(restored),
  ...(context ? replicasHaveData(restored, context) : []),
];

const unprovenCheck = (
  check: Pick<Check, 'kind' | 'subject' | 'name' | 'required'>,
  doubt: Finding,
): Check => ({
  ...check,
  doesNotProve: '',
  covers: [],
  observe: async () => unproven(doubt),
});

function topsIn({ data, found: { stored } }: RestoredStacks, target: Target): Tops | undefined {
  const entry = data.entries.get(target.name);
  if (target.kind === 'files') return entry?.kind === 'files' ? entry.tops : undefined;
  const { item } = stored.find((one) => one.target.name === target.name) ?? {};
  return target.kind === 'load' && item?.kind === 'directory' ? topsOf(item.entries) : undefined;
}

function codeOfEmpty(target: Target, tops: Tops | undefined) {
  if (target.kind === 'empty') return 'empty-volume-unconfirmed';
  return tops?.hasFiles && !tops.hasData ? 'restored-files-all-empty' : 'restored-volume-empty';
}

/** The report has one remark for all parts, and each part is a reason. */
function excuseAll(parts: readonly Finding[]): Observation {
  const plain = parts.map(({ advice: _, ...one }) => one);
  const remarks = plain.map((one) => ({ ...asInProduction(one), text: one.text }));
  const findings = plain.slice(0, 1).map((first) => {
    const { text, is } = asInProduction({ ...first, ...joinMessages(plain) });
    return { text, is };
  });
  return { ...observed({ compared: parts.length, differences: [], remarks }), findings };
}

function nothingIsEmpty(restored: RestoredStacks, context?: CheckContext): Check[] {
  const { targets, session } = restored;
  const isTypeScript = context?.isTypeScript ?? false;
  const parts = targets.flatMap((target) => {
    const tops = topsIn(restored, target);
    const arrived = restored.data.entries.get(target.name);
    return findEmptyParts(target, tops, { targets, stacks: session.stacks }).map((name) => ({
      name,
      entry: target.name,
      hasFailed: arrived?.kind === 'files' && arrived.compared === 0,
      finding: foundInOrigins(codeOfEmpty(target, tops), { subject: name, isTypeScript }),
    }));
  });
  if (parts.length === 0) return [];
  const check: Check = {
    kind: 'places-have-data',
    name: NOTHING_IS_EMPTY,
    required: true,
    doesNotProve: '',
    covers: [],
    async observe() {
      const matches = await Promise.all(parts.map(({ entry }) => isAsInProduction(restored, entry)));
      const all = parts.filter((_, index) => !matches[index]);
      // A target without any file has already failed `files-arrived`. Next to others, it would only be repeated.
      const open = all.every(({ hasFailed }) => hasFailed) ? all : all.filter(({ hasFailed }) => !hasFailed);
      if (open.length === 0) return excuseAll(parts.map(({ finding }) => finding));
      const doubts = open.map(({ finding }) => finding);
      const names = open.map(({ name }) => name);
      const { text } = joinMessages(doubts);
      return unproven(doubts, { detail: withAdvice({ text }, adviseOnEmpty(names, context)) });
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
      name: nameLinksCheck(name),
      required: true,
      doesNotProve: LINKS_DO_NOT_PROVE,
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
        if (length === 0) return observed({ compared: links.length, differences: [] });
        return unproven(found('symlink-data-not-restored', { subject: name, symlinks: length }));
      },
    }));

/** Where images have their programs, and devices. */
const OF_IMAGES = /^\/(?:usr|etc|dev|proc|app|lib)\//;

function allIsUsed({ found: { unused = [] } }: RestoredStacks): Check[] {
  const [first] = unused;
  if (!first) return [];
  const doubt = foundInBackup('backup-data-unused', {
    unused: unused.slice(0, SHOWN_UNUSED).map(({ pattern, data }) => ({ pattern, ...data })),
    more: Math.max(0, unused.length - SHOWN_UNUSED),
    fix: first.advice,
  });
  return [unprovenCheck({ kind: 'backup-all-used', name: ALL_IS_USED, required: first.isNeeded }, doubt)];
}

const SHOWN_UNUSED = 10;
