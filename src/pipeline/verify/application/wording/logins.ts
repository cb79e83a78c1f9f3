// The words of the check that the services have the passwords of their database accounts.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';

interface Refused {
  /** The client. */
  readonly subject: string;
  readonly server: string;
  readonly user: string;
  /** A variable or a file. */
  readonly passwordIn: string | undefined;
}

export const found = defineFindings({
  'database-password-refused': ({ subject, server, user, passwordIn }: Refused) => ({
    text: `service ${subject} cannot sign in to ${server} as ${user}, because ${passwordIn === undefined ? 'none of its variables and secrets has' : `${passwordIn} does not have`} the password of that account`,
    advice:
      'If the drill file sets the password under `env` or `secrets`, correct it there: an account that the backup restores has the password that it had in production. If the service gets its password in another way, run the suggested `accept` command',
  }),
  'no-database-password-to-test': () =>
    'no service has a password in its variables or secrets for an account whose hash the drill can read',
});

export const DATABASE_LOGINS = {
  name: 'the services have their database passwords',
  doesNotProve:
    'that a password in a configuration file is right, or that the account has the privileges it needs',
};

export const describeTested = (right: number, tested: number): string =>
  `${right} of ${count(tested, 'password')} match the restored accounts`;

export const describeUntested = ({ client, user }: { client: string; user: string }): string =>
  `the password of ${client} for the account ${user}`;
