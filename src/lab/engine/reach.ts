// What makes an engine answer, by the reason why it does not.
import { readFileSync } from 'node:fs';
import { userInfo } from 'node:os';

/** Whether an engine is there and refuses this user: what it has can't be known then. */
export const isForbidden = (reason: string): boolean => /\bEACCES\b|permission denied/i.test(reason);

/** @param reasons why the engines that were tried do not answer @returns a sentence; undefined if the reasons don't say what to do */
export function howToReach(reasons: string): string | undefined {
  if (isForbidden(reasons)) return joinGroup();
  return undefined;
}

/** https://docs.docker.com/engine/install/linux-postinstall/ */
function joinGroup(): string {
  const user = userName();
  return isMember(user)
    ? 'You were added to the docker group after this session started. Log in again, or start a shell with `newgrp docker`.'
    : `Add yourself to the group docker with \`sudo usermod -aG docker ${user}\`, and log in again.`;
}

/** In a container, an id may have no name. */
function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return '$USER';
  }
}

function isMember(user: string): boolean {
  try {
    const [, members = ''] = /^docker:[^:]*:\d*:(.*)$/m.exec(readFileSync('/etc/group', 'utf8')) ?? [];
    return members.split(',').includes(user);
  } catch {
    return false;
  }
}
