// Resolves a mismatch between a role's password in Postgres and the secret that its clients get, as after a restore of only one of them.
import { psqlAs } from '../../../databases/postgres/superuser.ts';
import { finding } from '../../../support/errors.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { quoteIdentifier } from '../../../support/sql.ts';
import { step, operatorCommand } from '../../../support/trace.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';

/** The role of a Postgres server, and where its password is. */
export interface PasswordReset {
  readonly swarm: Swarm;
  /** Full name of the Postgres service. Its socket must accept the superuser without a password, as in the official image. */
  readonly service: string;
  readonly user: string;
  readonly role: string;
  /** Path of the password in the server's task, e.g. `/run/secrets/app_password`. It must be printable, without a line break at the end. */
  readonly file: string;
  /** A database that the role may use. */
  readonly database: string;
}

/**
 * Sets the role's password to the one in the secret, and logs in with it.
 * @throws DrillError `password-refused`, a finding, if that login fails; `command-failed` if there is no such role
 */
export async function resetPassword({
  swarm,
  service,
  user,
  role,
  file,
  database,
}: PasswordReset): Promise<void> {
  const { node } = await swarm.taskContainer(service);
  const superuser = psqlAs(user);
  // psql reads the file itself: arguments are visible to others.
  const statements = [
    `\\set password \`cat ${commandLine([file])}\``,
    `ALTER ROLE ${quoteIdentifier(role)} PASSWORD :'password';`,
  ];
  await step(
    `give ${role} the password in ${file}`,
    () => swarm.execInTask(service, superuser, { input: `${statements.join('\n')}\n` }),
    operatorCommand(
      node,
      // By label, because a name filter also matches other services.
      `${commandLine(['printf', '%s\\n', ...statements])} | docker exec -i $(docker ps -qf label=com.docker.swarm.service.name=${service}) ${commandLine(superuser)}`,
    ),
  );
  await step(`log in as ${role}`, async () => {
    // The official image only asks for passwords at the address that clients use.
    const login = `PGPASSWORD=$(cat ${commandLine([file])}) exec psql -h "$(cat /etc/hostname)" ${commandLine(['-XAtq', '-U', role, '-d', database, '-c', 'SELECT current_user'])}`;
    await swarm.execInTask(service, ['sh', '-c', login]).catch((cause: unknown) => {
      throw finding(`the server refuses the login of ${role} with the password in ${file}`, {
        code: 'password-refused',
        cause,
      });
    });
  });
}
