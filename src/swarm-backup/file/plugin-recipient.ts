// age recipients that only a program can encrypt for, e.g. age1yubikey1…: `age-plugin-yubikey`, which speaks the protocol of
// https://c2sp.org/age-plugin on its standard streams.
import type { Recipient, Stanza } from 'age-encryption';
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { usage } from '../../support/errors.ts';
import { runProgram } from '../../support/program/command.ts';
import { loadAge } from '../../support/libraries.cjs';

/** Returns the program for a recipient; undefined if it needs none. */
export function pluginOf(recipient: string): string | undefined {
  const [, name] = /^age1([a-z0-9+._-]+)1[02-9ac-hj-np-z]+$/.exec(recipient) ?? [];
  return name === undefined || BUILT_IN.includes(name) ? undefined : `age-plugin-${name}`;
}

const BUILT_IN = ['pq', 'tag', 'tagpq'];

export const isInstalled = (program: string): boolean =>
  (process.env['PATH'] ?? '').split(delimiter).some((directory) => existsSync(join(directory, program)));

const base64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64').replace(/=+$/, '');

/** What it may say before it is done, each of which has to be answered. */
const ANSWERS = '-> ok\n\n'.repeat(32);

/** @param program see `pluginOf` */
export const pluginRecipient = (recipient: string, program: string): Recipient => ({
  async wrapFileKey(fileKey) {
    const input = `-> add-recipient ${recipient}\n\n-> wrap-file-key\n${base64(fileKey)}\n-> done\n\n${ANSWERS}`;
    const said = await runProgram(program, ['--age-plugin=recipient-v1'], { input });
    const stanzas: Stanza[] = [];
    // Lines of 64 characters, and a shorter one at the end.
    for (const [, head = '', text = ''] of `${said}\n`.matchAll(/^-> (.+)\n((?:.{64}\n)*.{0,63}\n)/gm)) {
      const [command, , ...args] = head.split(' ');
      const body = Buffer.from(text, 'base64');
      if (command === 'error')
        throw usage(
          `${program} can't encrypt for ${recipient}: ${body.toString('utf8')}`,
          'Check this recipient (public key) in --recipient or --recipient-file, or pass a different one.',
        );
      if (command === 'recipient-stanza') stanzas.push(new (loadAge().Stanza)(args, body));
    }
    if (stanzas.length === 0)
      throw usage(
        `the age plugin ${program} returned no encrypted key for the recipient ${recipient}`,
        'Pass a different recipient (public key) with --recipient or --recipient-file.',
      );
    return stanzas;
  },
});
