// A server as a drill of a user's own stack asks it: the drill has chosen the account and written the queries, so a refusal is no finding.
import { DrillError } from '../support/errors.ts';
import { askOwn, cannotAsk, isAboutData } from '../support/own-question.ts';
import type { SqlServer } from './sql-server.ts';

const NOT_LET_IN = /^(?:no-access|no-server)$/;

export function guarded(sql: SqlServer): SqlServer {
  /** For what the user has written or stored: only the way to the server is the drill's. */
  const signedIn =
    <A extends unknown[], T>(work: (...args: A) => Promise<T>) =>
    (...args: A): Promise<T> =>
      work(...args).catch((error: unknown) => {
        if (!(error instanceof DrillError) || !NOT_LET_IN.test(error.code) || isAboutData(error)) throw error;
        throw cannotAsk('sign in', error, error.code === 'no-server' ? error.hint : sql.howToLetIn);
      });
  const own =
    <A extends unknown[], T>(doing: string, work: (...args: A) => Promise<T>) =>
    (...args: A): Promise<T> =>
      askOwn(doing, () => signedIn(work)(...args));
  return {
    ...sql,
    findAccount: own('find its account', sql.findAccount),
    count: own('count the rows', sql.count),
    checkIntegrity: own('check the database files', sql.checkIntegrity),
    openRows: own('read the rows', sql.openRows),
    openData: own('read the rows', sql.openData),
    listAccounts: own('list the accounts', sql.listAccounts),
    ...(sql.makeRoom && { makeRoom: own('empty the new database', sql.makeRoom) }),
    query: signedIn(sql.query),
    load: signedIn(sql.load),
    startClient: signedIn(sql.startClient),
  };
}
