// Proposes the entries of `allow` for a project whose compose files are in the backup. It grants no privilege unasked.
import { findReach, type Reach } from '../../pipeline/locate/backed-up/allowed.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import type { Choice, Choices, Topic } from './choices.ts';
import type { Entry } from './drill-text.ts';

/** A service that can write there may be able to take over the machine: system directories, homes, and their dotfiles. */
const SENSITIVE =
  /^\/(?:$|(?:etc|usr|s?bin|lib\w*|boot|run|proc|sys|dev)(?:\/|$)|(?:var|opt|srv|home|root)$|var\/(?:spool|run|log|lib$|lib\/(?:docker|containerd|dpkg|systemd))(?:\/|$)|home\/[^/]+$|(?:root|home\/[^/]+)\/(?:\.|bin\b))|\/\.ssh(?:\/|$)/;

/** These platforms keep the data of their projects in /etc. */
const OF_PLATFORM = /^\/etc\/(?:dokploy\/compose|komodo\/(?:stacks|repos|backups))(?:\/|$)/;

const isOrdinary = (path: string): boolean => !SENSITIVE.test(path) || OF_PLATFORM.test(path);

const [ALLOW, LEAVE_OUT] = ['allow', 'leave-out'];
const ALLOWING = { value: ALLOW, note: 'as in production' };
const LEAVING_OUT = { value: LEAVE_OUT, note: 'do not start it in drills' };

const TOPICS: Readonly<Record<'socket' | 'privileges' | 'paths', Topic>> = {
  socket: {
    key: 'socket',
    what: "services that get Docker's socket, and so all rights on the machine",
    answers: [ALLOWING, LEAVING_OUT],
  },
  privileges: {
    key: 'privileges',
    what: 'services that are privileged, or get devices or more capabilities',
    answers: [ALLOWING, LEAVING_OUT],
  },
  paths: {
    key: 'paths',
    what: 'system directories and files that projects mount or read',
    answers: [ALLOWING],
  },
};

function choose({ name, what }: Reach, choices: Choices): Choice {
  const topic = name.startsWith('/') ? TOPICS.paths : /socket/.test(what) ? TOPICS.socket : TOPICS.privileges;
  return choices.choose({
    about: `allow.${name}`,
    what: `${what}: give the reason why it needs this, or add the service to leave-out`,
    placeholder: 'TODO-why',
    otherwise: topic.answers,
    topic,
  });
}

/** Returns the full names of the services that somebody has chosen not to start. */
export const chooseLeftOut = (stack: StackFacts, choices: Choices): string[] =>
  findReach(stack, new Set())
    .filter((one) => choose(one, choices).value === LEAVE_OUT)
    .flatMap(({ name }) => stack.services.find((one) => one.name === name)?.fullName ?? []);

/** @param restore the entries of the drill, which allow their own paths @param leftOut full names of services */
export function proposeAllow(
  stack: StackFacts,
  restore: readonly Entry[],
  leftOut: readonly string[],
  choices: Choices,
): Entry[] {
  return findReach(stack, new Set(leftOut)).flatMap((reach): Entry[] => {
    const { name, what } = reach;
    if (name.startsWith('/') && isOrdinary(name))
      return restore.some((entry) => entry.name?.replace(/\/+$/, '') === name) ? [] : [{ name, value: what }];
    const { value, todo } = choose(reach, choices);
    return [{ name, value: value === ALLOW ? `${what}, ${ALLOWING.note}` : value, todo }];
  });
}
