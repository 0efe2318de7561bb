import { describe, expect, it } from 'vitest';
import { CodedError } from '#base/errors.ts';
import { NODE_ERROR_CODES } from '../errors.ts';
import { RpcError, RpcStatus } from '../rpc/status.ts';
import { API_ERROR_CODES, apiError, toRpcError } from './errors.ts';

/** etcd's error table has a status code for these, but the code is lost before the response is sent. */
const WITHOUT_CODE = new Set<string>(['TooManyRequests', 'MemberNotEnoughStarted']);

describe('the error table', () => {
  it.each([...NODE_ERROR_CODES, ...API_ERROR_CODES])(
    'maps %s to a gRPC status and an etcd message',
    (code) => {
      const mapped = toRpcError(new CodedError(code, 'internal wording'));
      expect(mapped).toBeInstanceOf(RpcError);
      const { status, message } = mapped as RpcError;
      expect(message).toMatch(
        code === 'DeadlineExceeded' ? /^context deadline exceeded$/ : /^etcdserver: \S/,
      );
      expect([RpcStatus.OK, RpcStatus.INTERNAL]).not.toContain(status);
      expect(status === RpcStatus.UNKNOWN).toBe(WITHOUT_CODE.has(code));
      expect(apiError(code)).toMatchObject({ code, message });
    },
  );

  it('gives each code a unique message, because clients match on the text', () => {
    const codes = [...NODE_ERROR_CODES, ...API_ERROR_CODES];
    expect(new Set(codes.map((code) => apiError(code).message)).size).toBe(codes.length);
  });

  it('returns unknown errors unchanged', () => {
    for (const error of [
      new Error('x'),
      new CodedError('PortInUse', 'x'),
      new CodedError('toString', 'x'),
      undefined,
    ]) {
      expect(toRpcError(error)).toBe(error);
    }
  });
});
