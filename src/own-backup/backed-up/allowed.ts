// Nobody has reviewed the files of a backup. Whatever leads out of the project's folder and containers needs a line in the drill file.
import { posix } from 'node:path';
import { usage } from '../../support/errors.ts';
import { iterate } from '../../support/backports/backports.ts';
import { readTextSync } from '../../support/read-text.ts';
import { salvageYaml, yamlLine } from '../../support/yaml.ts';
import { hereOf, type ServiceFacts, type StackFacts } from '../compose/facts.ts';
import { powersOf } from '../compose/powers.ts';
import { fieldsOf, listOf } from '../compose/raw.ts';
import type { BackupDrill } from '../drill-file/definition.ts';
import type { StoredTarget } from '../locate/find-stored.ts';
import { isWithin } from '../places/project.ts';

export interface Reach {
  /** The key in `allow`: a service, or a path. */
  readonly name: string;
  /** A sentence: `watchtower has the engine's socket`. */
  readonly what: string;
}

/** Services may read these without a word. */
const CLOCK = /^\/etc\/(?:localtime|timezone)$/;

/** Lists how a project of the backup reaches out of itself; nothing for any other. @param leftOut full names of services */
export function findReach(stack: StackFacts, leftOut: ReadonlySet<string>): Reach[] {
  const { backedUp } = stack;
  if (!backedUp) return [];
  const running = stack.services.filter(({ fullName }) => !leftOut.has(fullName));
  // A service that is left out may still start, to lend another its network.
  const lenders = stack.services.filter(({ name }) =>
    running.some(({ inProject }) => inProject?.networkMode === `service:${name}`),
  );
  const isOutside = ({ name }: Reach): boolean => !isWithin(name, backedUp.folder);
  const ofServices = [...new Set([...running, ...lenders])].flatMap((service) => {
    const { name } = service;
    const powers = powersOf(service, settingsOf(service, stack));
    if (powers.length > 0) return [{ name, what: `${name} ${powers.join(', and ')}` }];
    return foldersOf(service, stack)
      .map((path) => ({ name: path, what: `${name} mounts ${path}` }))
      .filter(isOutside);
  });
  const ofFiles = backedUp.files.map(({ path }) => ({ name: path, what: `the project reads ${path}` }));
  return [...new Map([...ofServices, ...ofFiles.filter(isOutside)].map((one) => [one.name, one])).values()];
}

/** A swarm ignores all of a service's settings that matter here, except for its capabilities. */
function settingsOf({ name }: ServiceFacts, stack: StackFacts) {
  if (stack.project) return fieldsOf(fieldsOf(stack.project.config.services)[name]);
  const written = stack.files.map((file) => fieldsOf(salvageYaml(readTextSync(hereOf(stack, file)))));
  return { cap_add: written.flatMap(({ services }) => listOf(fieldsOf(fieldsOf(services)[name]).cap_add)) };
}

/** A volume may stand for a folder. */
const foldersOf = ({ mounts }: ServiceFacts, { volumes }: StackFacts): string[] =>
  mounts.flatMap(({ kind, source, readOnly }) => {
    if (kind === 'bind') return readOnly && CLOCK.test(source) ? [] : posix.resolve('/', source);
    const {
      device,
      type = 'none',
      o = '',
    } = volumes.find(({ name }) => name === source)?.driverOptions ?? {};
    const isRemote = /^(?:nfs4?|cifs|tmpfs)$/.test(type) && !o.includes('bind');
    return device === undefined || isRemote ? [] : posix.resolve('/', device);
  });

/** @param drill with full paths @throws DrillError `usage` with the lines to add */
export function requireAllowed(
  stacks: readonly StackFacts[],
  { allow = {}, restore }: Pick<BackupDrill, 'allow' | 'restore'>,
  leftOut: ReadonlySet<string>,
): void {
  const isNamed = (name: string): boolean =>
    Object.hasOwn(allow, name) || (name.startsWith('/') && Object.hasOwn(restore, name));
  const open = stacks.flatMap((stack) => findReach(stack, leftOut)).filter(({ name }) => !isNamed(name));
  if (open.length === 0) return;
  const lines = Object.fromEntries(open.map(({ name }) => [name, '<why>']));
  throw usage(
    `in the compose file of the backup, ${open.map(({ what }) => what).join('; ')}`,
    `If production is meant to be so, add \`${yamlLine({ allow: lines })}\` to the drill. Or name the service in \`leave-out\`.`,
  );
}

/** The engine follows a link when it mounts a path. @throws DrillError `usage` if the backup brings one there */
export function requireNoLinks(stacks: readonly StackFacts[], stored: readonly StoredTarget[]): void {
  const paths = stacks.flatMap((stack) =>
    stack.backedUp
      ? [
          ...stack.services.flatMap((one) => foldersOf(one, stack)),
          ...stack.backedUp.files.map(({ path }) => path),
        ]
      : [],
  );
  for (const { target, item } of stored) {
    if (target.kind !== 'files') continue;
    const inner = paths.filter((path) => path !== target.source && isWithin(path, target.source));
    if (inner.length === 0) continue;
    const link = iterate(item.entries).find(
      ({ type, path }) =>
        type === 'symlink' && inner.some((one) => isWithin(one, posix.join(target.source, path))),
    );
    // The store has no list of what is in a tar.
    if (link || item.kind === 'file')
      throw usage(
        `${target.name}: the project uses a path in it, and ${item.path} of the backup ${link ? `has a link there: ${link.path}` : 'is a tar, which may have a link there'}`,
        link ? 'Mount the folder that the link leads to.' : `Write ${target.path}/ with a slash at its end.`,
      );
  }
}
