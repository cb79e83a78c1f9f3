// Says how much a data store has, after a tool or a runbook has restored it: both may restore nothing, and end without an error.
import type { Check, Observation } from '../../../model/check.ts';
import type { Counted } from '../../../model/contents.ts';
import { observed, unproven } from '../../../model/observation.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { databaseOf, runsSql } from '../../../databases/recognise.ts';
import { countRestored } from '../production/count-restored.ts';
import { countedServices } from './counted-services.ts';
import { unlessEmptyInProduction } from './empty-in-production.ts';
import type { RestoredStacks } from './restored.ts';
import { describeAmount, DOES_NOT_PROVE, found, nameStoreCheck } from './wording/counted-data.ts';

export function storesHaveData(restored: RestoredStacks): Check[] {
  const { targets, servers, data } = restored;
  const ofTools = targets.flatMap((target) => {
    const entry = data.entries.get(target.name);
    if (target.kind !== 'load' || entry?.kind !== 'load') return [];
    const { counted, uncounted } = entry;
    return checkOf(target.name, async () =>
      uncounted === undefined
        ? judge(restored, target, counted)
        : unproven(found('data-store-not-counted', { subject: target.name, error: uncounted })),
    );
  });
  const ofRunbook = countedServices(restored)
    .filter(({ service }) => !runsSql(service))
    .map((one) =>
      checkOf(one.name, async () => {
        const counted = await countRestored(restored, one.service);
        // For the comparison with earlier backups.
        servers.set(one.name, counted);
        return judge(restored, one, counted);
      }),
    );
  return [...ofTools, ...ofRunbook];
}

const checkOf = (name: string, observe: () => Promise<Observation>): Check => ({
  kind: 'store-has-data',
  subject: name,
  name: nameStoreCheck(name),
  required: false,
  doesNotProve: DOES_NOT_PROVE,
  covers: [],
  observe,
});

function judge(
  restored: RestoredStacks,
  { name, service }: { readonly name: string; readonly service: ServiceFacts },
  { amounts }: Counted,
): Promise<Observation> {
  const database = databaseOf(service);
  const { kind = 'tables', unit = 'rows' } = database?.count ?? {};
  const numbers = Object.values(amounts[kind] ?? {});
  const all = numbers.reduce((sum, one) => sum + one, 0);
  const seen = observed({
    compared: Math.max(1, numbers.length),
    differences: all > 0 ? [] : [found('data-store-empty', { subject: name, server: database?.name, unit })],
    detail: describeAmount(all, unit),
  });
  return unlessEmptyInProduction(restored, name, seen);
}
