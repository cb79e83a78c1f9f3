// Reads who is informed: from a file named with --notify, else from the part `notify` of evidence.yml.
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { usage } from '../../../support/errors.ts';
import { decodeText } from '../../../support/decode-text.ts';
import { readBytes, readText } from '../../../support/read-text.ts';
import { parseYaml, salvageYaml } from '../../../support/yaml.ts';
import { NotifyFile, NotifyTarget } from './config.ts';
import type { Recipients } from './notify.ts';

const HINT = 'Correct the file; docs/notify.schema.json describes it. Nothing was started.';

/**
 * @param named with --notify
 * @param fallback evidence.yml: it need not exist
 * @throws DrillError `usage` with file and line of a mistake; the message shows no value, which may be a secret
 */
export async function loadRecipients(named: string | undefined, fallback: string): Promise<Recipients> {
  const name = named ?? fallback;
  const path = resolve(name);
  if (named === undefined && !existsSync(path)) return { targets: [], directory: dirname(path) };
  const text = decodeText(await readBytes(path, name), name);
  const { notify } = parseYaml(NotifyFile, text, { name, hint: HINT, hideValues: true });
  if (named !== undefined && !notify?.length)
    throw usage(`${name}: the field \`notify\` must list at least one notification target`, HINT);
  return { targets: notify ?? [], directory: dirname(path) };
}

/**
 * Returns the targets that are right in a file with mistakes, which nobody would hear of otherwise; none if there is no such file.
 * @param files the first one with a target counts
 */
export async function salvageRecipients(
  files: readonly (string | undefined)[],
): Promise<Recipients & { readonly system: string | undefined }> {
  for (const file of files.filter((name) => name !== undefined)) {
    const text = await readText(file).catch(() => '');
    const found = salvageYaml(text) as { notify?: unknown; system?: unknown } | undefined;
    const listed = Array.isArray(found?.notify) ? found.notify : [];
    const targets = listed.flatMap((one) => NotifyTarget.safeParse(one).data ?? []);
    const system = typeof found?.system === 'string' ? found.system : undefined;
    if (targets.length > 0) return { targets, directory: dirname(resolve(file)), system };
  }
  return { targets: [], directory: '.', system: undefined };
}
