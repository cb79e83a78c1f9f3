// What a drill author records before the backup, for a check to compare the restored swarm with.
export { readDatabaseBaseline as database } from './databases/database.ts';
export { readManifest as files } from './files/manifest.ts';
export { readIdentity as identity, readRootCertificate as rootCertificate } from './swarm/identity.ts';
export { readMountedFiles as mountedFiles } from './mounted.ts';
export { readMountedVolumes as mountedVolumes } from './volumes/mounted-volumes.ts';
