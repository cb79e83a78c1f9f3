// Reads and writes the few protobuf messages of raft's files: numbers and bytes, by the numbers of their fields.
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';

/**
 * A copy that is of no use, where the next one may be whole: the engine has changed a file meanwhile, or a change is still on its way. Any
 * other error ends a backup at once.
 */
export class NotWhole extends Error {}

/** @throws NotWhole when it ends too early, or is none */
export function parseMessage(encoded: Uint8Array) {
  const numbers = new Map<number, number>();
  const bytes = new Map<number, Uint8Array[]>();
  const listOf = (field: number): Uint8Array[] => bytes.get(field) ?? bytes.set(field, []).get(field) ?? [];
  const reader = new BinaryReader(encoded);
  try {
    while (reader.pos < reader.len) {
      const [field, wireType] = reader.tag();
      if (wireType === WireType.Varint) numbers.set(field, Number(reader.uint64()));
      else if (wireType === WireType.LengthDelimited) listOf(field).push(reader.bytes());
      else reader.skip(wireType, field);
    }
  } catch (cause) {
    throw new NotWhole("a part of raft's files is an incomplete message", { cause });
  }
  return {
    /** 0 when the field is absent, as protobuf has it. */
    number: (field: number): number => numbers.get(field) ?? 0,
    /** Empty when the field is absent. */
    bytes: (field: number): Uint8Array => listOf(field).at(-1) ?? new Uint8Array(),
    /** Of a repeated field. */
    list: listOf,
  };
}

export function encodeMessage(
  ...fields: readonly (readonly [field: number, value: number | Uint8Array])[]
): Uint8Array {
  const writer = new BinaryWriter();
  for (const [field, value] of fields)
    if (typeof value === 'number') writer.tag(field, WireType.Varint).uint64(value);
    else writer.tag(field, WireType.LengthDelimited).bytes(value);
  return writer.finish();
}
