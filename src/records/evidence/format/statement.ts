// An in-toto statement: what is stated (the predicate) about which files (the subjects, by hash). It is signed in a bundle, or bare if the
// run had no key. The format: https://github.com/in-toto/attestation/blob/main/spec/v1/statement.md
import { z } from 'zod';
import { hex64 } from '../../../model/fact.ts';
import { sha256 } from '../../../support/sha256.ts';
import { type Bundle, IN_TOTO, parseBundle } from './bundle.ts';
import { ARTIFACT } from './files.ts';
import { canonicalJson, parseJson, Unreadable } from './json.ts';

export const Subject = z.strictObject({ name: z.string(), digest: z.strictObject({ sha256: hex64 }) });
export type Subject = z.infer<typeof Subject>;

/** What statements of one type state. */
export interface PredicateType<P> {
  readonly uri: string;
  readonly schema: z.ZodType<P>;
}

const STATEMENT = 'https://in-toto.io/Statement/v1';

export interface Statement<P> {
  /** Digests of files, and of other statements, by name. */
  readonly subjects: ReadonlyMap<string, string>;
  /** What the drills stored. One name has several digests if it was written several times. */
  readonly artifacts: readonly { readonly name: string; readonly digest: string }[];
  readonly predicate: P;
  /** SHA-256 of the payload: how other statements and the ledger refer to this one. */
  readonly digest: string;
  /** Null if it is not signed. */
  readonly bundle: Bundle | null;
}

/** Returns the text of a statement, canonical JSON, and its digest. @param subject in any order */
export function writeStatement<P>({ uri }: PredicateType<P>, subject: readonly Subject[], predicate: P) {
  const payload = canonicalJson({
    _type: STATEMENT,
    subject: subject.toSorted(compareSubjects),
    predicateType: uri,
    predicate,
  });
  return { payload, digest: sha256(payload) };
}

/** By code units, so that the order is the same in every language. */
function compareSubjects(a: Subject, b: Subject): number {
  if (a.name !== b.name) return a.name < b.name ? -1 : 1;
  return a.digest.sha256 < b.digest.sha256 ? -1 : 1;
}

/** @param bundle which carries it @throws Unreadable */
export function parseStatement<P>(
  { uri, schema }: PredicateType<P>,
  payload: Buffer,
  bundle: Bundle | null = null,
): Statement<P> {
  const file = z.strictObject({
    _type: z.literal(STATEMENT),
    subject: z.array(Subject),
    predicateType: z.literal(uri),
    predicate: schema,
  });
  const { subject, predicate } = parseJson(file, payload);
  const named = subject.map(({ name, digest }) => ({ name, digest: digest.sha256 }));
  const artifacts = named.filter(({ name }) => name.startsWith(ARTIFACT));
  const others = named.filter(({ name }) => !name.startsWith(ARTIFACT));
  const subjects = new Map(others.map(({ name, digest }) => [name, digest]));
  if (subjects.size !== others.length) throw new Unreadable('two subjects have the same name');
  return { subjects, artifacts, predicate, digest: sha256(payload), bundle };
}

/** @param file the text of a bundle @throws Unreadable */
export function parseSignedStatement<P>(type: PredicateType<P>, file: Uint8Array): Statement<P> {
  const bundle = parseBundle(file, IN_TOTO);
  return parseStatement(type, bundle.payload, bundle);
}
