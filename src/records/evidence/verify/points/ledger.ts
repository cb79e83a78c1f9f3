// Point 7: the ledger is whole and the only one. Every run in the ledger is in the directory, and every run in the directory is in the ledger.
import { readFileSync } from 'node:fs';
import { verifySignature } from '../../format/bundle.ts';
import { parseDuration } from '../../format/duration.ts';
import { LEDGER_FILE, LEDGER_HEAD_FILE, PLAN_FILE } from '../../format/files.ts';
import { attempt } from '../../format/json.ts';
import { shortId } from '../../format/keys.ts';
import { CLOCK_TOLERANCE_MS, type Head, isEnd, type LedgerEntry, parseHead } from '../../format/ledger.ts';
import { isSignedBy, listRemovals } from '../../format/removal.ts';
import { plansOf, type StoredRun } from '../../format/run.ts';
import { count } from '../../../../support/count.ts';
import { isFromArtifact } from '../../format/unpushed-ends.ts';
import type { AbsentRun } from '../absent.ts';
import { endOf, type Ledger, LONGEST_RUN_MS } from '../ledger.ts';
import type { Pinned } from '../pinned.ts';
import type { Reports } from '../reports.ts';
import type { Findings, Scene } from '../result.ts';
import { describeOtherKey, describeUntrusted } from './signature.ts';

export function checkLedger(reports: Scene, findings: Findings): void {
  const { ledger, whole, pinned } = reports;
  if (!ledger) {
    if (whole || reports.head) findings.fail({ where: LEDGER_FILE, what: 'is missing' });
    else findings.cannotShow(`no ${LEDGER_FILE} next to the run: hidden runs cannot be detected`);
    return;
  }
  findings.fail(...ledger.problems);
  if (ledger.entries.length === 0) findings.cannotShow(`${LEDGER_FILE} lists no run`);
  for (const { torn, entry } of ledger.entries)
    if (torn !== undefined)
      findings.see(
        `${LEDGER_FILE}:${entry}: the line before this entry was left incomplete by a crash, and was removed`,
      );
  checkHead(reports, ledger, findings);
  checkEarlierHead(ledger, pinned, findings);
  for (const own of Map.groupBy(ledger.entries, ({ run }) => run).values()) {
    checkEntries(own, reports, findings);
  }
  checkRemovals(reports, ledger, findings);
  for (const run of reports.runs) checkRun(run, ledger, findings);
  for (const name of whole ? reports.withoutEvidence : [])
    findings.see(`${name}: a run without evidence: nothing about it can be verified`);
  const unpushed = ledger.entries.filter(isFromArtifact);
  for (const { directory } of unpushed)
    findings.see(`${directory}: its end was not pushed, and is taken from its statement`);
  findings.see(
    `its ${ledger.entries.length - unpushed.length} entries form an unbroken chain (a run can have several entries)`,
  );
}

function checkHead(reports: Scene, ledger: Ledger, findings: Findings): void {
  const { keys } = reports.pinned;
  const where = LEDGER_HEAD_FILE;
  const file = reports.head;
  if (!file) {
    if (keys.length === 0)
      return findings.cannotShow(
        'the ledger is unsigned: its last entries could have been removed or replaced',
      );
    return findings.fail({ where, what: 'the signed head of the ledger is missing' });
  }
  const head = attempt(where, () => parseHead(file));
  if (!head.ok) return findings.fail(head.problem);
  const { bundle, entries } = head.value;
  if (keys.length === 0) findings.cannotShow(`${where}: ${describeUntrusted(shortId(bundle.keyId))}`);
  else if (verifySignature(bundle, keys) !== 'valid')
    findings.fail({
      where,
      what: 'not signed with a pinned key, or changed',
      expected: keys.map(({ id }) => shortId(id)).join(' or '),
      got: describeOtherKey(bundle.keyId, reports.pinned),
    });
  compareHead(where, head.value, ledger, findings);
  const rest = ledger.entries.filter(
    (entry) => entry.entry > entries && !isFromArtifact(entry) && !isOfPerson(entry, reports),
  );
  if (rest.length > 0)
    findings.cannotShow(
      `the ledger ends with ${count(rest.length, 'unsigned entry', 'unsigned entries')}, ${rest.every(({ event }) => event === 'removed') ? 'about the removal of old runs' : 'added without the signing key'}`,
    );
}

/** People who attest have no key for the head: their entry counts if it repeats what they signed. Point 1 has their signature. */
function isOfPerson(entry: LedgerEntry, { find }: Reports): boolean {
  if (entry.event !== 'attest') return false;
  const signed = find(entry.directory)?.attestations.find(({ digest }) => digest === entry.statement);
  return (
    signed?.role === entry.role &&
    signed.bundle.keyId === entry.key &&
    signed.subjects.get('run') === entry.of &&
    Math.abs(Date.parse(entry.at) - Date.parse(signed.at)) < CLOCK_TOLERANCE_MS
  );
}

function compareHead(where: string, { entries, head }: Head, { hashes }: Ledger, findings: Findings): void {
  const got = hashes[entries];
  if (got !== head)
    findings.fail({
      where,
      what:
        entries >= hashes.length
          ? 'the ledger was truncated'
          : 'the ledger was changed, or is another branch',
      expected: `entry ${entries} with the hash ${head}`,
      got: got ?? (entries >= hashes.length ? `${hashes.length - 1} entries` : 'no such entry'),
    });
}

/** The auditor's copy of an earlier head: the ledger must still contain what it had then. */
function checkEarlierHead(ledger: Ledger, { earlierHead, keys }: Pinned, findings: Findings): void {
  if (earlierHead === null) return;
  const earlier = attempt(earlierHead, () => parseHead(readFileSync(earlierHead)));
  if (!earlier.ok) return findings.fail(earlier.problem);
  if (keys.length > 0 && verifySignature(earlier.value.bundle, keys) !== 'valid')
    return findings.fail({ where: earlierHead, what: 'not signed with a pinned key' });
  compareHead(earlierHead, earlier.value, ledger, findings);
  findings.see(`continues the head of ${earlier.value.at}`);
}

/** A run ended once, after its start, and its files are there, unless they were removed or are elsewhere. @param own the entries of the run */
function checkEntries(
  own: readonly LedgerEntry[],
  { whole, runs, absent, pinned }: Scene,
  findings: Findings,
): void {
  const isAbsent = (directory: string, state: AbsentRun['state']): boolean =>
    absent.some((one) => one.run === directory && one.state === state);
  const fail = ({ entry }: LedgerEntry, what: string, expected?: string, got?: string): void =>
    findings.fail({ where: `${LEDGER_FILE}:${entry}`, what, expected, got });
  const [start, again] = own.filter(({ event }) => event === 'start');
  if (again) fail(again, `two runs have the id ${again.run}`);
  const last = again ?? start;
  const isOver = own.some(
    (entry) => entry.entry > (last?.entry ?? 0) && (isEnd(entry) || entry.event === 'removed'),
  );
  if (last && !isOver && !isAbsent(last.directory, 'elsewhere')) {
    const line = `${last.directory}: started at ${last.at} and has not ended; it may still be running`;
    if (pinned.now - Date.parse(last.at) >= LONGEST_RUN_MS)
      fail(
        last,
        `the run ${last.directory} started and never ended: it was killed, or its result was withheld`,
        'an end; `swarm-drill report` seals what a killed run left behind',
        `a start at ${last.at}`,
      );
    else if (whole || runs.some(({ name }) => name === last.directory)) findings.cannotShow(line);
    else findings.see(line);
  }
  const ends = own.filter(isEnd);
  for (const [index, end] of ends.entries()) {
    const { directory, startedAt } = end;
    if (index > 0)
      fail(end, `the run ${directory} ended twice: it was sealed again when its result was known`);
    if (start && Date.parse(startedAt) < Date.parse(start.at) - CLOCK_TOLERANCE_MS)
      fail(
        end,
        `the drills of ${directory} began before the run: their journals belong to another run`,
        `after ${start.at}`,
        startedAt,
      );
  }
  const end = ends.at(-1);
  if (!end || own.some(({ event, entry }) => event === 'removed' && entry > end.entry)) return;
  if (end.event === 'end' && !(start && start.entry < end.entry))
    fail(end, `the run ${end.directory} has an end entry but no start entry`);
  if (isAbsent(end.directory, 'hidden'))
    fail(
      end,
      `the run ${end.directory} is hidden: the ledger lists it, but its files are missing`,
      `the directory ${end.directory} (with evidence checksum ${end.statement}), or a ledger entry that says why it was removed`,
    );
}

/**
 * The files of a run were kept for as long as evidence.yml promised when they were removed. Who removes a run earlier needs the key: anybody
 * else who can write the directory can add the same line, and the next signature of the ledger covers it.
 */
function checkRemovals({ runs, pinned: { keys } }: Scene, { entries }: Ledger, findings: Findings) {
  const plans = runs.flatMap(plansOf).toSorted((a, b) => a.recordedAt.localeCompare(b.recordedAt));
  const unsigned: string[] = [];
  for (const { entry, verdict, directory, at, startedAt, own } of listRemovals(entries)) {
    if (startedAt === undefined) continue;
    const keep = plans.findLast(({ recordedAt }) => recordedAt <= at)?.facts?.retention?.keep;
    const until = keep && new Date(Date.parse(startedAt) + parseDuration(keep) * 1000).toISOString();
    if (until && at < until)
      findings.fail({
        where: `${LEDGER_FILE}:${entry}`,
        what: `the files of ${directory} were removed too early`,
        expected: `kept for ${keep}, until ${until}, as evidence.yml promised`,
        got: `removed at ${at}`,
      });
    else if (!until && keys.length > 0 && !own.some((one) => isSignedBy(keys, one)))
      unsigned.push(`${directory} (${verdict ?? 'did not end'})`);
  }
  if (unsigned.length > 0)
    findings.cannotShow(
      `nobody signed the removal of ${count(unsigned.length, 'run')}: ${unsigned.join(', ')}. The ledger gives a reason for the removal, but anyone could have written it\n` +
        'what to do: If your own `swarm-drill clean --old-runs` removed them, run it again with `--signing-key <private key>`, which also signs earlier removals. Otherwise, find out who removed them.',
    );
}

/** The plan, the statement and the attestations of a run are those that the ledger recorded. */
function checkRun(
  { name, plan, statement, attestations }: StoredRun,
  ledger: Ledger,
  findings: Findings,
): void {
  const own = ledger.entries.filter(({ directory }) => directory === name);
  if (own.length === 0)
    return findings.fail({
      where: name,
      what: 'the ledger does not have this run: its entries were removed, or it was made elsewhere',
    });
  const start = own.find((entry) => entry.event === 'start');
  const planFile = `${name}/${PLAN_FILE}`;
  if (plan && start) {
    findings.compare(planFile, 'not the plan that was recorded at the start', start.plan, plan.digest);
    findings.compare(planFile, 'the plan of another run', start.run, plan.run);
  }
  if (plan)
    findings.compare(
      planFile,
      'fork: the run began on a different ledger',
      plan.ledger.head,
      ledger.hashes[plan.ledger.entries],
    );
  const end = endOf(ledger, name);
  if (!statement || !end) return;
  findings.compare(
    name,
    'not the statement that the ledger recorded: the run was signed again after it ended',
    end.statement,
    statement.digest,
  );
  const key = statement.bundle?.keyId ?? null;
  findings.compare(name, 'not signed with the key that the ledger recorded', end.key, key);
  const recorded = own.flatMap((entry) => (entry.event === 'attest' ? entry.statement : []));
  for (const digest of recorded)
    if (!attestations.some((one) => one.digest === digest))
      findings.fail({ where: name, what: 'an attestation is missing', expected: digest, got: 'no file' });
  for (const { file, digest } of attestations)
    if (!recorded.includes(digest))
      findings.fail({ where: `${name}/${file}`, what: 'the ledger does not have this attestation' });
}
