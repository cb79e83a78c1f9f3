// Streams a file of SQL statements to the database's own client. Unlike a dump, it needs no header and no end marker.
import { createReadStream, statSync } from 'node:fs';
import { basename } from 'node:path';
import type { Readable } from 'node:stream';
import { openPlain } from '../../databases/common/dump-format.ts';
import { runsSql } from '../../databases/recognise.ts';
import { completedOutput } from '../../lab/engine/process.ts';
import { usage } from '../../support/errors.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import type { Session } from '../deploy/session.ts';
import { databaseTarget, sqlOf } from '../verify/baseline/stack/stack-database.ts';
import { streamAsUtf8 } from '../../support/decode-text.ts';

/** @throws DrillError `usage` for a directory, or a service without such a server */
export function planSql(
  file: string,
  service: ServiceFacts,
  database: string | undefined,
): (session: Session) => Promise<unknown> {
  const name = basename(file);
  if (statSync(file).isDirectory())
    throw usage(
      `seed: an \`sql\` step needs a file, but "${name}" is a directory`,
      'Under `seed` in the drill file, replace this step with one `sql` step for each file in the directory.',
    );
  if (!runsSql(service))
    throw usage(
      `seed: ${service.name} is not a Postgres, MariaDB or MySQL server`,
      'An `sql` step works only with those servers. Replace it with a step that loads the test data with a client program in the service: { in: <service>, command: … }.',
    );
  return async ({ swarm }) => {
    const account = await databaseTarget(swarm, service);
    const { running } = await sqlOf(service).startClient({
      ...account,
      database: database ?? account.database,
    });
    return completedOutput(running, { argv: [name], where: service.name, input: await openSql(file) });
  };
}

/** Decompresses the file, and converts what Windows editors save to plain UTF-8. Other bytes pass unchanged: dumps contain binary values. */
export async function openSql(file: string): Promise<Readable> {
  const name = basename(file);
  return streamAsUtf8((await openPlain(createReadStream(file), name)).stream, name);
}
