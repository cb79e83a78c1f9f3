// A service that creates its database if it is missing, as many frameworks do at startup.
import { COMPOSE } from './shop.ts';

/** @param table such as `orders (id integer)` */
export const migratingService = (database: string, table: string) => ({
  image: COMPOSE.services.db.image,
  init: true,
  environment: { PGHOST: 'db', PGUSER: 'shop', PGPASSWORD: 'db-secret' },
  entrypoint: [
    'sh',
    '-c',
    `createdb ${database}; psql ${database} -c 'CREATE TABLE IF NOT EXISTS ${table}' && exec sleep 1d`,
  ],
});
