// Data stores with a tool of their own that restores a backup.
import type { DataStore } from './data-store.ts';
import { COUCHDB } from './stores/couchdb.ts';
import { ETCD } from './stores/etcd.ts';
import { INFLUXDB } from './stores/influxdb.ts';
import { MINIO } from './stores/minio.ts';
import { MONGODB } from './stores/mongodb.ts';
import { OPENLDAP } from './stores/openldap.ts';
import { RABBITMQ } from './stores/rabbitmq.ts';
import { UNTRIED } from './stores/untried.ts';

export const DATA_STORES: readonly DataStore[] = [
  MONGODB,
  MINIO,
  RABBITMQ,
  COUCHDB,
  ETCD,
  OPENLDAP,
  INFLUXDB,
  ...UNTRIED,
];
