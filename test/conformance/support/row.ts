// A row of the conformance table: a real backup and restore, and what each kind of drill has to say about it.
import type { Params } from '../../../src/model/finding.ts';
import type { Drill, RoundTrip } from './host.ts';

export const WARNINGS = [
  'metadata-changed',
  'empty-directories-missing',
  'grants-changed',
  'comments-changed',
  'defaults-changed',
] as const;

export interface ExpectedFinding {
  readonly code: string;
  /** The object that its text names. */
  readonly names: string | RegExp;
  /** Options and terms that its cause or advice has. */
  readonly advice?: readonly string[];
  readonly params?: Params;
}

export interface Expected {
  readonly result: 'pass' | 'fail' | 'unproven';
  /** The first fault of a failure, the first doubt of an unproven check, or a warning on a pass. */
  readonly finding?: ExpectedFinding;
  /** Set for a pass without any warning, whose summary has the same number for the fixtures and the restored data. */
  readonly isClean?: true;
}

export interface Row {
  readonly kind: 'good backup' | 'fault' | 'warning' | 'doubt' | 'tolerated by a job drill' | 'declared loss';
  readonly name: string;
  readonly trip: RoundTrip;
  /** A row may leave open what the strict policy says. */
  readonly expected: Readonly<Partial<Record<Drill, Expected>>>;
}

const PASS: Expected = { result: 'pass' };
const FAIL: Expected = { result: 'fail' };

export function good(name: string, trip: RoundTrip, { strict }: { strict?: Expected['result'] } = {}): Row {
  const clean: Expected = { result: 'pass', isClean: true };
  const expected = { job: clean, typescript: clean, ...(strict && { strict: { result: strict } }) };
  return { kind: 'good backup', name, trip, expected };
}

export function fault(name: string, trip: RoundTrip, finding: ExpectedFinding): Row {
  const failure: Expected = { result: 'fail', finding };
  return { kind: 'fault', name, trip, expected: { job: failure, typescript: failure, strict: FAIL } };
}

export function warning(name: string, trip: RoundTrip, finding: ExpectedFinding): Row {
  const warned: Expected = { result: 'pass', finding };
  return { kind: 'warning', name, trip, expected: { job: warned, typescript: warned, strict: FAIL } };
}

/** The comparison can't tell whether the backup is good. */
export function doubt(name: string, trip: RoundTrip, finding: ExpectedFinding): Row {
  const open: Expected = { result: 'unproven', finding };
  return { kind: 'doubt', name, trip, expected: { job: open, typescript: open } };
}

/** The application runs during a backup job, so only a TypeScript drill knows that the data should be exactly the same. */
export function toleratedByJob(name: string, trip: RoundTrip, finding: ExpectedFinding): Row {
  const expected = { job: PASS, typescript: { ...FAIL, finding }, strict: FAIL };
  return { kind: 'tolerated by a job drill', name, trip, expected };
}

/** A fault of the table that passes with `loses`. */
export function declared(name: string, trip: RoundTrip, loses: NonNullable<RoundTrip['loses']>): Row {
  return { kind: 'declared loss', name, trip: { ...trip, loses }, expected: { job: PASS, typescript: PASS } };
}

/** Returns the round trip with one more script after its restore. */
export const afterRestore = (trip: RoundTrip, script: string): RoundTrip => ({
  ...trip,
  restore: `${trip.restore}\n${script}`,
});

/** Returns the round trip with a script that runs after the baseline is read, just before the backup. */
export const duringJob = (trip: RoundTrip, script: string): RoundTrip => ({
  ...trip,
  backup: `${script}\n${trip.backup}`,
});
