// Where a private key comes from: a file, a file descriptor or a variable. Never an argument, which every user can read.
import { closeSync, readFileSync, statSync } from 'node:fs';
import { usage } from '../../support/errors.ts';
import { decodeText } from '../../support/decode-text.ts';
import { systemReason } from '../../support/system-error.ts';
import { parseSigningKey, type SigningKey } from './format/keys.ts';
import { findKeyFile } from './key-place.ts';
import { KEY_VARIABLE, keyInVariable } from './key-variable.ts';

/** Names the file with the private key. */
const KEY_FILE_VARIABLE = 'SWARM_DRILL_SIGNING_KEY_FILE';

/**
 * Reads the key from the file or the descriptor with this number, else from the file that the environment names, else from its variable.
 * @returns the key with warnings; undefined if none is named
 * @throws DrillError `usage` for two sources, a file that can't be read, or something else than a key
 */
export async function readSigningKey(
  { file, descriptor }: { readonly file?: string | undefined; readonly descriptor?: number | undefined },
  environment: Readonly<Record<string, string | undefined>> = process.env,
) {
  if (file !== undefined && descriptor !== undefined)
    throw usage(
      'expected one signing key, got both a file and a file descriptor',
      'Pass either --signing-key or --signing-key-fd, not both.',
    );
  const source = descriptor ?? findKeyFile(file ?? environment[KEY_FILE_VARIABLE] ?? '');
  if (source === '') return keyInVariable() === '' ? undefined : { key: parseVariable(), warnings: [] };
  const from = typeof source === 'number' ? `file descriptor ${source}` : source;
  const key = parseSigningKey(decodeText(read(source, from), from), from);
  return { key, warnings: typeof source === 'number' ? [] : exposureWarnings(source) };
}

function parseVariable(): SigningKey {
  const inVariable = keyInVariable();
  if (inVariable.includes('-----BEGIN')) return parseSigningKey(inVariable, KEY_VARIABLE);
  throw usage(
    `${KEY_VARIABLE} does not contain a private key (PEM)`,
    `Set it to the contents of the key file, or set ${KEY_FILE_VARIABLE} to the file's path instead.`,
  );
}

function read(source: string | number, from: string): Buffer {
  try {
    const bytes = readFileSync(source);
    if (typeof source === 'number' && source > 2) closeSync(source);
    return bytes;
  } catch (error) {
    throw usage(
      `the signing key can't be read from ${from}: ${systemReason(error)}`,
      typeof source === 'number'
        ? `Redirect the key file to file descriptor ${source} in your shell, e.g. \`swarm-drill run --signing-key-fd ${source} ${source}<key.pem\`.`
        : 'Specify a private key file, or create a key with `swarm-drill keys init`.',
    );
  }
}

/** Warns of a private key that other accounts can read. */
function exposureWarnings(path: string): string[] {
  const { mode } = statSync(path);
  // Owners and modes mean nothing on Windows.
  if (process.platform === 'win32' || (mode & 0o077) === 0) return [];
  return [
    `${path}: others on this machine can read the private key (mode ${(mode & 0o777).toString(8)})\n` +
      `what to do: chmod 600 ${path}`,
  ];
}
