// The source of a drill, as its journal records it.
import { readFile } from 'node:fs/promises';
import { decodeLoosely } from '../support/decode-text.ts';
import { isSecret, redactPasswords } from '../support/redaction/passwords.ts';
import { recordedText } from '../support/redaction/shown-text.ts';
import type { Drill } from './plan.ts';

/**
 * Returns the drill's source as the journal records it. If the source may contain secrets, as in a drill of a
 * stored backup, each value is replaced by `…`. A digest of the file still reveals changes to these values.
 */
export async function readRecordedText({ file, plan }: Pick<Drill, 'file' | 'plan'>): Promise<string> {
  const text = decodeLoosely(await readFile(file));
  return recordedText(
    file,
    text,
    plan.kind === 'stored-backup' || (plan.kind === 'backup-job' && hasSecret(text)),
  );
}

/** The source of a backup job drill shows its checks, unless a field or a command may contain a password. */
const hasSecret = (text: string): boolean =>
  /\b(?:env|headers|place)\b/.test(text) || isSecret(text) || redactPasswords(text) !== text;
