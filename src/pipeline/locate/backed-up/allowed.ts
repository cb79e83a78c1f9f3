// Nobody has reviewed the files of a backup. Whatever leads out of the project's folder and containers needs a line in the drill file.
import { usage } from '../../../support/errors.ts';
import { readTextSync } from '../../../support/read-text.ts';
import { salvageYaml, yamlLine } from '../../../support/yaml.ts';
import { hereOf, type ServiceFacts, type StackFacts } from '../../../project/compose/facts.ts';
import { powersOf } from '../../../project/compose/powers.ts';
import { fieldsOf, listOf } from '../../../project/compose/raw.ts';
import type { BackupDrill } from '../../../project/drill-file/definition.ts';
import { hostPathsOf } from '../../../project/mounts/host-paths.ts';
import { isWithin } from '../../../project/mounts/project.ts';

export interface Reach {
  /** The key in `allow`: a service, or a path. */
  readonly name: string;
  /** A sentence: `watchtower has the engine's socket`. */
  readonly what: string;
}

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
    return hostPathsOf(service, stack)
      .map((path) => ({ name: path, what: `${name} mounts ${path}` }))
      .filter(isOutside);
  });
  const ofFiles = backedUp.files
    .flatMap(({ path, target }) => [path, target ?? path])
    .map((path) => ({ name: path, what: `the project reads ${path}` }));
  return [...new Map([...ofServices, ...ofFiles.filter(isOutside)].map((one) => [one.name, one])).values()];
}

/** A swarm ignores all of a service's settings that matter here, except for its capabilities. */
function settingsOf({ name }: ServiceFacts, stack: StackFacts) {
  if (stack.project) return fieldsOf(fieldsOf(stack.project.config.services)[name]);
  const written = stack.files.map((file) => fieldsOf(salvageYaml(readTextSync(hereOf(stack, file)))));
  return { cap_add: written.flatMap(({ services }) => listOf(fieldsOf(fieldsOf(services)[name]).cap_add)) };
}

/** @param drill with full paths @throws DrillError `usage` with the lines to add */
export function requireAllowed(
  stacks: readonly StackFacts[],
  { allow = {}, restore }: Pick<BackupDrill, 'allow' | 'restore'>,
  leftOut: ReadonlySet<string>,
): void {
  const isNamed = (name: string): boolean =>
    Object.hasOwn(allow, name) ||
    (name.startsWith('/') && [name, `${name}/`].some((one) => Object.hasOwn(restore, one)));
  const open = stacks.flatMap((stack) => findReach(stack, leftOut)).filter(({ name }) => !isNamed(name));
  if (open.length === 0) return;
  const lines = Object.fromEntries(open.map(({ name }) => [name, '<your reason>']));
  throw usage(
    `in the backed-up compose file, ${open.map(({ what }) => what).join('; ')}, but the drill does not allow this`,
    `A compose file from a backup needs your permission for any access outside its project directory. To permit it, add \`${yamlLine({ allow: lines })}\` to the drill. Or list the service in \`leave-out\` to run the drill without it.`,
  );
}
