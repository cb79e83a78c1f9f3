// Reports have a digest in place of a value from the drill file. The terminal prints a word, because a digest would read like an error.
import { HASHED_VALUE } from '../support/redaction/shown-text.ts';

export const REDACTED = '<redacted>';

export const REDACTED_NOTE = `note: ${REDACTED} replaces text from your drill file, which is not printed because it may contain a password.`;

export const withoutDigests = (text: string): string => text.replaceAll(HASHED_VALUE, REDACTED);
