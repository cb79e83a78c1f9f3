// Reads the few protobuf messages of raft's files: numbers and bytes, by the numbers of their fields.
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';

/**
 * A copy that is of no use, where the next one may be whole: the engine has changed a file meanwhile, or a change is still on its way. Any
 * other error ends a backup at once.
 */
export class NotWhole extends Error {}

/** @throws NotWhole when it ends too early, or is none */
export function parseMessage(encoded: Uint8Array) {
  const numbers = new Map<number, number>();
  const bytes = new Map<number, Uint8Array>();
  const reader = new BinaryReader(encoded);
  try {
    while (reader.pos < reader.len) {
      const [field, wireType] = reader.tag();
      if (wireType === WireType.Varint) numbers.set(field, Number(reader.uint64()));
      else if (wireType === WireType.LengthDelimited) bytes.set(field, reader.bytes());
      else reader.skip(wireType, field);
    }
  } catch (cause) {
    throw new NotWhole("a part of raft's files is an incomplete message", { cause });
  }
  return {
    /** 0 when the field is absent, as protobuf has it. */
    number: (field: number): number => numbers.get(field) ?? 0,
    /** Empty when the field is absent. */
    bytes: (field: number): Uint8Array => bytes.get(field) ?? new Uint8Array(),
  };
}
