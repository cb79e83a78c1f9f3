// Reads keys from files and descriptors, never from an argument or the environment. No error contains what was read.
import { readFileSync } from 'node:fs';
import { isatty } from 'node:tty';
import { usage } from '../../support/errors.ts';
import type { Locked } from '../autolock/key-file.ts';
import { checkIdentity, checkRecipient, type OpeningKey, type SealingKey } from './seal.ts';
import { systemReason } from '../../support/system-error.ts';
import { decodeText } from '../../support/decode-text.ts';

interface PassphraseOptions {
  readonly passphraseFile?: string;
  /** A number; 0 is standard input. */
  readonly passphraseFd?: number;
}
export interface SealingOptions extends PassphraseOptions {
  readonly recipient?: readonly string[];
  readonly recipientFile?: string;
}
export interface OpeningOptions extends PassphraseOptions {
  readonly identityFile?: string;
}

const ONE_OF = 'Specify exactly one of them';

/** @throws DrillError of usage */
export function readSealingKey({ recipient = [], recipientFile, ...words }: SealingOptions): SealingKey {
  const passphrase = readPassphrase(words);
  const recipients = [
    ...recipient.map((word) => ({ word, where: '--recipient' })),
    ...(recipientFile === undefined ? [] : readLines(recipientFile, '--recipient-file')),
  ];
  if ((passphrase === undefined) === (recipients.length === 0))
    throw usage(
      `expected either public keys (age recipients) or a passphrase to encrypt the file with, got ${passphrase === undefined ? 'neither' : 'both'}`,
      'To encrypt with public keys, pass --recipient age1… or --recipient-file. To encrypt with a passphrase instead, pass --passphrase-file or --passphrase-fd.',
    );
  for (const { word, where } of recipients)
    checkRecipient(word, where, { isTyped: recipient.includes(word) });
  return passphrase === undefined ? { recipients: recipients.map(({ word }) => word) } : { passphrase };
}

/** @throws DrillError of usage */
export async function readOpeningKey({ identityFile, ...words }: OpeningOptions): Promise<OpeningKey> {
  const passphrase = readPassphrase(words);
  const identities = identityFile === undefined ? [] : readLines(identityFile, '--identity-file');
  if ((passphrase === undefined) === (identities.length === 0))
    throw usage(
      `expected either a private key (age identity) or a passphrase to decrypt the swarm state backup, got ${passphrase === undefined ? 'neither' : 'both'}`,
      `${ONE_OF}: --identity-file, --passphrase-file, --passphrase-fd`,
    );
  for (const { word, where } of identities) await checkIdentity(word, where);
  return passphrase === undefined ? { identities: identities.map(({ word }) => word) } : { passphrase };
}

/** The unlock key of an autolocked swarm. @throws DrillError of usage */
export function readUnlockKey(path: string, locked: Locked): string {
  // `docker swarm unlock-key` without -q prints text around it.
  const where = '--unlock-key-file';
  const key = /\bSWMKEY-1-[A-Za-z0-9+/]{43}/.exec(decodeText(readSecret(path, where), where))?.[0];
  if (key === undefined)
    throw usage(
      `${where}: ${path} contains no valid unlock key (an unlock key begins with SWMKEY-1-)`,
      locked === 'swarm'
        ? 'Run `docker swarm unlock-key -q` on this manager, and write its output to that file.'
        : 'Put the unlock key that the swarm had at the time of the backup into that file.',
    );
  return key;
}

function readPassphrase({ passphraseFile, passphraseFd }: PassphraseOptions): string | undefined {
  if (passphraseFile !== undefined && passphraseFd !== undefined)
    throw usage('--passphrase-file and --passphrase-fd were both given', `${ONE_OF}.`);
  const [source, where] =
    passphraseFd === undefined
      ? [passphraseFile, '--passphrase-file']
      : [passphraseFd, `--passphrase-fd ${passphraseFd}`];
  if (source === undefined) return undefined;
  // A Node.js parent has its IPC channel on that descriptor: reading it would never end.
  if (source === 3 && process.channel)
    throw usage(
      '--passphrase-fd 3: swarm-drill uses file descriptor 3 internally',
      'Use file descriptor 0 (standard input), or 4 or higher.',
    );
  if (typeof source === 'number' && isatty(source))
    throw usage(
      `${where} is a terminal, and this command does not prompt`,
      'Redirect that file descriptor from a pipe or a file, or use --passphrase-file.',
    );
  // A byte order mark stays a part of it: existing backups were encrypted that way.
  const passphrase = readSecret(source, where)
    .toString()
    .replace(/\r?\n$/, '');
  if (passphrase === '')
    throw usage(
      `${where}: the passphrase is empty`,
      `Write the passphrase to that ${typeof source === 'number' ? 'file descriptor' : 'file'}.`,
    );
  return passphrase;
}

const HOW_TO_FILL = {
  '--recipient-file':
    'Write at least one age public key (age1…) to that file, one per line. `age-keygen` creates a key pair.',
  '--identity-file': 'Write the age private key (AGE-SECRET-KEY-…) to that file.',
};

function readLines(path: string, where: keyof typeof HOW_TO_FILL): { word: string; where: string }[] {
  const words = decodeText(readSecret(path, where), where)
    .split('\n')
    .map((line, index) => ({ word: line.trim(), where: `${where}, line ${index + 1}` }))
    .filter(({ word }) => word !== '' && !word.startsWith('#'));
  if (words.length === 0) throw usage(`${where}: there is no key in ${path}`, HOW_TO_FILL[where]);
  return words;
}

/** The error does not repeat the path: people pass the key itself by mistake. */
function readSecret(source: string | number, where: string): Buffer {
  try {
    return readFileSync(source);
  } catch (cause) {
    throw usage(
      `${where} can't be read: ${systemReason(cause)}`,
      typeof source === 'number'
        ? `Open the file descriptor when you start the command, e.g. with \`${source}<passphrase.txt\`. Or use --passphrase-file.`
        : 'Give the path of an existing, readable file, not the key or passphrase itself. The value that you gave is not shown here, because it may be a secret.',
    );
  }
}
