// Names an expectation at the start of an error message.

/** @param asked its query, address or command, already redacted */
export const labelExpectation = (asked: string): string => `expectation "${asked}"`;
