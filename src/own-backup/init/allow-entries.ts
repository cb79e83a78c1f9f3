// Proposes the entries of `allow` for a project whose compose files are in the backup.
import { findReach } from '../backed-up/allowed.ts';
import type { StackFacts } from '../compose/facts.ts';
import { findData } from '../places/data.ts';
import type { Entry } from './drill-text.ts';

/** Where people keep data. A service that can write to another folder may be able to take over the machine. */
const FOR_DATA = /^\/(?:srv|mnt|media|data|opt|volume\d*|tank|docker)\/[^.]/;

/** @param restore the entries of the drill, which allow their own paths @param leftOut names of services */
export function proposeAllow(
  stack: StackFacts,
  restore: readonly Entry[],
  leftOut: readonly string[],
): Entry[] {
  const idle = stack.services.filter(({ name }) => leftOut.includes(name)).map(({ fullName }) => fullName);
  const mounted = findData(stack).map(({ name }) => name);
  return findReach(stack, new Set(idle))
    .filter(({ name }) => !name.startsWith('/') || !restore.some((entry) => entry.name === name))
    .map(({ name, what }) =>
      mounted.includes(name) && FOR_DATA.test(name)
        ? { name, value: what }
        : { name, value: 'TODO-why', todo: `${what}: say why it may, or write the service into leave-out` },
    );
}
