// Finds the manifest line for a drill that still has placeholders, and so can't be loaded.
import { dirname } from 'node:path';
import { z } from 'zod';
import type { ManifestAdvice } from '../../model/production.ts';
import { StoreSource } from '../../sources/kinds.ts';
import { readText } from '../../support/read-text.ts';
import { parseYaml } from '../../support/yaml.ts';
import { isFetched } from '../../pipeline/locate/check-store.ts';
import { findManifests } from '../../pipeline/locate/find-manifests.ts';
import { findItem, storesOf } from '../../pipeline/locate/find-stored.ts';
import { DEFAULT_ADVICE } from '../../pipeline/locate/manifests/advice.ts';

const Draft = z.object({
  from: StoreSource.optional(),
  restore: z.record(z.string(), z.record(z.string(), z.unknown())),
});

/** Opens the backup that the drill names. @returns undefined if it has a manifest */
export const adviseOnDraft = (file: string): Promise<ManifestAdvice | undefined> =>
  search(file).catch(() => DEFAULT_ADVICE);

async function search(file: string): Promise<ManifestAdvice | undefined> {
  const draft = parseYaml(Draft, await readText(file), { name: file, hint: '' });
  const options = { base: dirname(file), rpo: undefined, open: storesOf(dirname(file)) };
  const finding = Object.entries(draft.restore).map(async ([name, entry]) => {
    // The first field of an entry has its path.
    const [kind = '', path] = Object.entries(entry)[0] ?? [];
    const from = StoreSource.parse(entry['from'] ?? draft.from);
    if (typeof path !== 'string' || !path.startsWith('/') || isFetched(from)) return [];
    return [
      {
        target: { name, kind, path, from },
        item: await findItem(from, path, options),
        store: await options.open(from),
      },
    ];
  });
  const found = (await Promise.all(finding.map((one) => one.catch(() => [])))).flat();
  return found.length === 0 ? DEFAULT_ADVICE : (await findManifests(found, {})).advice;
}
