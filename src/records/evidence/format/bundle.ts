// A signed payload: a DSSE envelope (https://github.com/secure-systems-lab/dsse/blob/master/protocol.md) in a Sigstore bundle, one file
// of JSON that cosign reads. The bundle only names the key that signed.
import { verify } from 'node:crypto';
import { z } from 'zod';
import { parseJson, Unreadable } from './json.ts';
import type { PublicKey, SigningKey } from './keys.ts';

/** The type of payload of in-toto statements. */
export const IN_TOTO = 'application/vnd.in-toto+json';

/** Base64 in its only spelling: without needless characters, and without bits that no byte uses. */
const base64 = z.string().transform((text, context) => {
  const bytes = Buffer.from(text, 'base64');
  if (bytes.toString('base64') !== text) context.addIssue('not base64 in its only spelling');
  return bytes;
});
const BundleFile = z.strictObject({
  mediaType: z.literal('application/vnd.dev.sigstore.bundle.v0.3+json'),
  verificationMaterial: z.strictObject({
    publicKey: z.strictObject({ hint: z.string().regex(/^[0-9a-f]{64}$/, 'expected the id of a key') }),
    tlogEntries: z.tuple([]).optional(),
    timestampVerificationData: z
      .strictObject({
        rfc3161Timestamps: z
          .array(z.strictObject({ signedTimestamp: base64 }))
          .max(1)
          .optional(),
      })
      .optional(),
  }),
  dsseEnvelope: z.strictObject({
    payload: base64,
    payloadType: z.string(),
    signatures: z.tuple([z.strictObject({ sig: base64, keyid: z.string().optional() })]),
  }),
});

export interface Bundle {
  readonly payload: Buffer;
  readonly payloadType: string;
  readonly signature: Buffer;
  /** SHA-256 of the public key (SPKI, DER). */
  readonly keyId: string;
  /** DER of the RFC 3161 token over the signature. */
  readonly token: Buffer | null;
}

export function signPayload(text: string, payloadType: string, key: SigningKey): Bundle {
  const payload = Buffer.from(text);
  const signature = key.sign(encode(payloadType, payload));
  return { payload, payloadType, signature, keyId: key.id, token: null };
}

/** Finds the key that the bundle names among `keys`, and verifies the signature of the payload and its type with it. */
export function verifySignature(
  { payload, payloadType, signature, keyId }: Bundle,
  keys: readonly PublicKey[],
): 'valid' | 'invalid' | 'unknown key' {
  const known = keys.find(({ id }) => id === keyId);
  if (!known) return 'unknown key';
  return verify(null, encode(payloadType, payload), known.key, signature) ? 'valid' : 'invalid';
}

/** Returns the bytes that are signed. */
const encode = (type: string, payload: Buffer): Buffer =>
  Buffer.concat([Buffer.from(`DSSEv1 ${Buffer.byteLength(type)} ${type} ${payload.length} `), payload]);

/** Returns the text of the file. */
export function renderBundle({ payload, payloadType, signature, keyId, token }: Bundle): string {
  const times = token && [{ signedTimestamp: toResponse(token).toString('base64') }];
  const bundle: z.input<typeof BundleFile> = {
    mediaType: BundleFile.shape.mediaType.value,
    verificationMaterial: {
      publicKey: { hint: keyId },
      timestampVerificationData: times ? { rfc3161Timestamps: times } : {},
    },
    dsseEnvelope: {
      payload: payload.toString('base64'),
      payloadType,
      signatures: [{ sig: signature.toString('base64'), keyid: keyId }],
    },
  };
  return `${JSON.stringify(bundle, null, 2)}\n`;
}

/** @throws Unreadable */
export function parseBundle(file: Uint8Array | string, payloadType: string): Bundle {
  const { dsseEnvelope, verificationMaterial } = parseJson(BundleFile, file);
  const { publicKey, timestampVerificationData } = verificationMaterial;
  const [{ sig, keyid }] = dsseEnvelope.signatures;
  if (dsseEnvelope.payloadType !== payloadType)
    throw new Unreadable('another type of payload', payloadType, dsseEnvelope.payloadType);
  if (keyid !== undefined && keyid !== publicKey.hint)
    throw new Unreadable('the signature and the bundle name different keys', publicKey.hint, keyid);
  const [time] = timestampVerificationData?.rfc3161Timestamps ?? [];
  return {
    payload: dsseEnvelope.payload,
    payloadType,
    signature: sig,
    keyId: publicKey.hint,
    token: time ? readResponse(time.signedTimestamp) : null,
  };
}

/** Returns the payload of a signed statement as text. @throws Unreadable */
export const payloadOf = (file: string): string => parseBundle(file, IN_TOTO).payload.toString('utf8');

/** The part of a TimeStampResp that says "granted". */
const GRANTED = '3003020100';

/**
 * Returns the TimeStampResp of RFC 3161 that grants this token: bundles have whole responses, and authorities may add texts to theirs
 * that no one signed.
 */
function toResponse(token: Buffer): Buffer {
  const length = GRANTED.length / 2 + token.length;
  const [form, digits] = length < 0x1_0000 ? ['82', 4] : ['83', 6];
  const head = `30${form}${length.toString(16).padStart(digits, '0')}${GRANTED}`;
  return Buffer.concat([Buffer.from(head, 'hex'), token]);
}

/** Returns the token of a response. Bundles of the first version have the token only. */
function readResponse(bytes: Buffer): Buffer {
  const tokens = [9, 10].map((head) => bytes.subarray(head));
  return tokens.find((token) => toResponse(token).equals(bytes)) ?? bytes;
}
