// The failure class of every drill of a stored backup. Ledgers and file names contain it, so pages show another label instead.

export const STORED_BACKUP = 'production is gone, its backup is left';

export const labelOfFailure = (failure: string): string =>
  failure === STORED_BACKUP ? 'restore from a stored backup' : failure;
