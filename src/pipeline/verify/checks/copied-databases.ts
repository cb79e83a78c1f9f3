// Databases that came back as files, or with a runbook, without a dump of which the drill knows: their rows are counted.
import type { Check } from '../../../model/check.ts';
import { observed } from '../../../model/observation.ts';
import { runsSql } from '../../../databases/recognise.ts';
import { servicesOf } from '../../deploy/session.ts';
import { isAbout } from '../../../project/drill-file/is-about.ts';
import { findKept } from '../../../project/mounts/kept.ts';
import { countRestored } from '../production/count-restored.ts';
import { type CountedService, countedServices } from './counted-services.ts';
import { unlessEmptyInProduction } from './empty-in-production.ts';
import type { RestoredStacks } from './restored.ts';
import { describeRows, DOES_NOT_PROVE, found, nameRowsCheck } from './wording/counted-data.ts';

/** Keeps what was counted for the comparison with earlier backups. */
export const databasesHaveRows = (restored: RestoredStacks): Check[] => {
  const { servers } = restored;
  const copied = restored.runbook ? countedServices(restored) : findCopied(restored);
  return copied.flatMap(({ name, service }) => {
    if (!runsSql(service)) return [];
    return {
      kind: 'database-has-rows',
      subject: name,
      name: nameRowsCheck(name),
      // Another version of the server may not start with these files.
      required: false,
      doesNotProve: DOES_NOT_PROVE,
      covers: ['database rows'],
      async observe() {
        const counted = await countRestored(restored, service);
        servers.set(name, counted);
        const tables = Object.values(counted.amounts.tables ?? {});
        const rows = tables.reduce((sum, one) => sum + one, 0);
        const seen = observed({
          compared: tables.length,
          differences: rows > 0 ? [] : [found('database-without-rows', { subject: name })],
          detail: describeRows(tables.length, rows),
        });
        return unlessEmptyInProduction(restored, name, seen);
      },
    };
  });
};

export const findCopied = ({ session, targets }: RestoredStacks): CountedService[] =>
  targets.flatMap((target) => {
    const { kind, name } = target;
    // A database may also mount the folder of an application, for instance for its backups.
    const places = session.stacks.flatMap((stack) =>
      findKept(stack).filter((place) => isAbout(target, place, stack)),
    );
    const service = servicesOf(session)
      .filter(runsSql)
      .find((one) => places.some((place) => place.server === one));
    const hasDump = targets.some((one) => one.kind === 'dump' && one.service === service);
    return kind !== 'files' || !service || hasDump ? [] : { name, service };
  });
