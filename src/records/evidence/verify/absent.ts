// Runs that the ledger has and the directory lacks: `clean` removed them, another machine has their files, or someone hid them.
import { filterReasons } from '../../older-runs/secrets.ts';
import { failedIn } from '../format/closings.ts';
import { FILES_HERE } from '../format/files.ts';
import { isEnd, type LedgerEntry, type StartEntry } from '../format/ledger.ts';
import type { StoredRun } from '../format/run.ts';
import type { Reports } from './reports.ts';

export type AbsentRun = ReturnType<typeof listAbsent>[number];

const ORDER = ['not-recovered', 'did not end', 'inconclusive', 'recovered'];

const isStart = (entry: LedgerEntry): entry is StartEntry => entry.event === 'start';

/** Returns them with those first that did not recover, then the newest first. */
export function listAbsent(reports: Reports) {
  const { ledger, directories } = reports;
  const isHere = ({ directory }: LedgerEntry): boolean => directories.includes(directory);
  const entries = ledger?.entries ?? [];
  const places = new Set(entries.filter(isStart).filter(isHere).map(placeOf));
  const merged = listMerged(reports);
  const shown = filterReasons(entries);
  const runs = [...Map.groupBy(entries, ({ run }) => run).values()].filter((all) => !all.some(isHere));
  return runs
    .flatMap((all) => {
      const start = all.find(isStart);
      const end = all.findLast(isEnd);
      const removed = all.find((entry) => entry.event === 'removed');
      const first = start ?? end ?? removed;
      if (!first || (end && merged.has(end.statement))) return [];
      const state = removed ? 'removed' : isHidden(start, places) ? 'hidden' : 'elsewhere';
      const why = removed && shown.ofRemoval(removed.directory, removed.reason);
      return {
        run: first.directory,
        /** UTC. */
        startedAt: end?.startedAt ?? first.at,
        verdict: end?.verdict ?? ('did not end' as const),
        /** Names of the drills that did not recover. */
        findings: failedIn(end?.drills),
        state,
        /** Why they were removed, or where they are. */
        files: why ?? (state === 'hidden' || !start ? 'gone' : placeOf(start)),
      };
    })
    .toSorted(
      (a, b) => ORDER.indexOf(a.verdict) - ORDER.indexOf(b.verdict) || b.startedAt.localeCompare(a.startedAt),
    );
}

/** If an entry does not say where its files are, those of one machine are together. */
const placeOf = ({ files, host }: StartEntry): string =>
  files === undefined || files === FILES_HERE ? host : files;

/** @param places that have the files which are here */
const isHidden = (start: StartEntry | undefined, places: ReadonlySet<string>): boolean =>
  !start ||
  (start.files === undefined ? places.size === 0 : start.files === FILES_HERE) ||
  places.has(placeOf(start));

/** Returns the statements of the runs whose journals are in a merged run that is here. */
function listMerged({ ledger, find }: Reports): ReadonlySet<string | undefined> {
  const statementsIn = ({ merged }: StoredRun): (string | undefined)[] =>
    merged.flatMap((part) => [part.statement?.digest, ...statementsIn(part)]);
  const merges = ledger?.entries.filter(({ event }) => event === 'merge') ?? [];
  return new Set(merges.flatMap(({ directory }) => find(directory) ?? []).flatMap(statementsIn));
}
