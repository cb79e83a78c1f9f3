// Rewrites the texts of an event with the names from the user's files. Identifiers that later runs compare
// stay unchanged.
import { mapStrings, type Reason, rewordReason } from '../model/finding.ts';

/** The fields that people read. */
const SENTENCES =
  /^(?:name|claim|error|because|reason|detail|hint|differences|what|after|checkedBy|excluded|text|warnings|target)$/;
/** These fields are compared with earlier runs, or are commands. */
const UNCHANGED = /^(?:subject|accept|command)$/;

export function rewordEvent<T extends { readonly event: string }>(
  event: T,
  reword: (text: string) => string,
): T {
  const visit = (value: unknown, field: string): unknown => {
    if (typeof value === 'string') return SENTENCES.test(field) ? reword(value) : value;
    if (field === 'reasons') return (value as Reason[]).map((one) => rewordReason(one, reword));
    if (field === 'message') return mapStrings(value, reword);
    if (typeof value !== 'object' || value === null || UNCHANGED.test(field)) return value;
    if (Array.isArray(value)) return value.map((one) => visit(one, field));
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, visit(one, name)]));
  };
  return REWORDED.test(event.event) ? (visit(event, '') as T) : event;
}

const REWORDED =
  /^(?:step|step-end|wait|wait-end|check|failed|proof|artifact|adapted|coverage|backup-interval)$/;
