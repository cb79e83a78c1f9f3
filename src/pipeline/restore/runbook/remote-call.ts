// Reads the host, port and path from a call of ssh, scp, sftp or rsync.
import type { Call } from '../../../support/shell/call.ts';

export interface Remote {
  /** `backup` or `root@backup`. */
  readonly host: string;
  readonly port: string | undefined;
  /** For ssh, the first absolute path in its command. */
  readonly path: string | undefined;
}

const SSH_OPTION_WITH_VALUE = /^-[bcDEeFIiJLlmOopQRSWw]$/;

/** It also finds `sshpass -e scp …`. */
export function remotesOf({ program: first, words }: Call): Remote[] {
  const start = /^(?:echo|printf|command|which|apt(?:-get)?)$/.test(first)
    ? -1
    : words.findIndex((word) => /^(?:ssh|scp|sftp|rsync)$/.test(word));
  if (start < 0) return [];
  const [program, ...rest] = words.slice(start);
  // rsync has it in the value of `-e`.
  const [, port] =
    (program === 'scp' || program === 'sftp' ? /(?:^| )-P ?(\d+)/ : /(?:^| )-p ?(\d+)/).exec(
      rest.join(' '),
    ) ?? [];
  if (program !== 'ssh')
    return rest.flatMap((word) => {
      const [, host, path] = /^((?:[\w.-]+@)?[\w.-]+):(?!\/\/)(.*)$/.exec(word) ?? [];
      return host === undefined ? [] : { host, port, path };
    });
  const at = rest.findIndex(
    (word, index) => !word.startsWith('-') && !SSH_OPTION_WITH_VALUE.test(rest[index - 1] ?? ''),
  );
  const [path] = /\/[^\s"';|&)]+/.exec(rest.slice(at + 1).join(' ')) ?? [];
  return at < 0 ? [] : [{ host: rest[at] ?? '', port, path }];
}
