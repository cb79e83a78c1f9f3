// Disasters for drill authors; see docs/reference/disasters.md. Each returns proof that it happened, and the survivors. `undo` reverses it where possible.
export { changeAddresses } from './nodes/addresses.ts';
export {
  expireCertificates,
  takeOverAuthority,
  type CertificateAuthority,
  type ExpireOptions,
} from './certificates.ts';
export { combine } from './combine.ts';
export { destroyAllNodes, destroyNodes } from './nodes/destroy.ts';
export { fillDisk, type FillOptions } from './fill-disk.ts';
export { corruptFiles, truncateFiles, type CorruptOptions, type TruncateOptions } from './files/damage.ts';
export { cutNetwork, type CutOptions } from './network/cut.ts';
export { slowNetwork, type SlowOptions } from './network/slow.ts';
export { removeConfigs, removeSecrets, removeServices, removeStack, type Names } from './objects.ts';
export { cutPower, type PowerOptions } from './nodes/cut-power.ts';
export { demoteManagers, drainNodes } from './nodes/roles.ts';
export { changePassword, type PasswordServer } from './password.ts';
export { rotateAuthority, rotateJoinTokens, rotateUnlockKey } from './rotate.ts';
export { freezeNodes, killNodes, stopNodes, type StopOptions } from './nodes/stop.ts';
export type { Targets } from './targets.ts';
export { pruneVolumes, removeVolumes } from './volumes.ts';
