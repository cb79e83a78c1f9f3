// Accounts for the newest backup in each repository that the drills of a directory use: each part is restored, excluded or unclaimed.
import type { AccountedBackup, AccountedItem } from '../../../model/accounting.ts';
import type { StoreSource } from '../../../sources/kinds.ts';
import type { RecoveryPoint } from '../../../sources/store.ts';
import { reasonOf } from '../../../support/errors.ts';
import { harmless } from '../../../support/redaction/sentence.ts';
import {
  type Claim,
  locationOf,
  readClaims,
  readDrillsIn,
  seenFromDirectory,
} from '../../../project/drill-file/claims.ts';
import { storesOf } from '../find-stored.ts';
import { lastNight } from '../search/look-into.ts';
import { accountForPoint } from './account-for-point.ts';

export interface AccountingOptions {
  /** Only the repositories that these drills use. Default: those of all. */
  readonly of?: ReadonlySet<string>;
  /** The repository to list if no drill uses any. */
  readonly also?: StoreSource;
}

const NOTHING = { restored: { files: 0, bytes: 0, drills: [] }, items: [] };
const ORDER: readonly AccountedItem['status'][] = ['unreadable', 'unclaimed', 'excluded'];

/**
 * A repository that can't be listed has its error. One that a `fetch` command fills is left out: that command belongs to its drill.
 * @param base directory of the drills @throws DrillError `usage` for a mistake in without-drill.yml
 */
export async function accountForBackups(
  base: string,
  { of, also }: AccountingOptions = {},
): Promise<AccountedBackup[]> {
  const drills = await readDrillsIn(base);
  const names = new Set(drills.map(({ name }) => name));
  const written = await readClaims(base, drills);
  const excuses = written.filter(({ source }) => !source);
  // To list an archive, all of it is read. That is worth it only for the backup of a whole machine.
  const wholeMachines = written.flatMap(({ source, isComposeFile }) =>
    isComposeFile && source && 'archives' in source ? locationOf(source, base) : [],
  );
  const inside = written.filter(({ source }) => source && wholeMachines.includes(locationOf(source, base)));
  const outside = written
    .filter(({ source, reason }) => source && !('archives' in source && reason !== undefined))
    .map(seenFromDirectory);
  const claims = [...inside, ...outside].filter(({ source }) => source?.fetch === undefined);
  const byLocation = Map.groupBy(claims, ({ source }) => locationOf(source as StoreSource, base));
  if (also && byLocation.size === 0) return accountForStore(also, excuses, names, base);
  const backups: AccountedBackup[] = [];
  for (const own of byLocation.values())
    if (!of || own.some(({ drill = '' }) => of.has(drill)))
      backups.push(
        ...(await accountForStore(own[0]?.source as StoreSource, [...own, ...excuses], names, base)),
      );
  return backups;
}

async function accountForStore(
  source: StoreSource,
  claims: readonly Claim[],
  names: ReadonlySet<string>,
  base: string,
): Promise<AccountedBackup[]> {
  try {
    const whole = Object.fromEntries(
      Object.entries(source).filter(([field]) => !['host', 'tags', 'labels'].includes(field)),
    ) as StoreSource;
    const store = await storesOf(base)(whole);
    const backups: AccountedBackup[] = [];
    for (const point of newestOfEachJob(await store.points(), claims)) {
      const { restored, items } = await accountForPoint(
        point,
        claims.filter((claim) => holdsFor(claim, point)),
        names,
      );
      items.sort((a, b) => ORDER.indexOf(a.status) - ORDER.indexOf(b.status) || b.bytes - a.bytes);
      if (restored.files + items.length > 0)
        backups.push({ name: describe(point, store.name, claims), restored, items });
    }
    return backups;
  } catch (error) {
    return [{ ...NOTHING, name: 'a backup repository', error: harmless(reasonOf(error)) }];
  }
}

const hasTags = (claims: readonly Claim[]): boolean => claims.some(({ tags }) => tags !== undefined);

/** Other machines count unless every drill names its own. */
function newestOfEachJob(points: readonly RecoveryPoint[], claims: readonly Claim[]): RecoveryPoint[] {
  const hosts = claims.flatMap(({ source }) => (source ? [source.host?.toLowerCase()] : []));
  const isWanted = ({ host }: RecoveryPoint): boolean =>
    host === undefined ||
    hosts.length === 0 ||
    hosts.includes(undefined) ||
    hosts.includes(host.toLowerCase());
  const jobs = Map.groupBy(lastNight(points.filter(isWanted)).night, ({ host, series, tags }) =>
    JSON.stringify([host, series, hasTags(claims) && tags]),
  );
  return [...jobs.values()].flatMap(([newest]) => newest ?? []);
}

function holdsFor({ source, tags }: Claim, point: RecoveryPoint): boolean {
  const labels = source && 'labels' in source ? source.labels : undefined;
  return (
    (source?.host === undefined ||
      point.host === undefined ||
      source.host.toLowerCase() === point.host.toLowerCase()) &&
    (!tags || tags.some((tag) => tag.split(',').every((one) => point.tags?.includes(one)))) &&
    (!labels || labels.includes(point.label ?? ''))
  );
}

function describe({ name, host, tags = [] }: RecoveryPoint, store: string, claims: readonly Claim[]): string {
  const tagged = hasTags(claims) && tags.length > 0 ? ` with ${tags.join(', ')}` : '';
  return name === store
    ? store
    : `${name}${host === undefined ? '' : ` of host ${host}`}${tagged} (${store})`;
}
