import { describe, expect, it } from 'vitest';
import { NODE_ERROR_CODES } from '../../errors.ts';
import { RpcError, RpcStatus } from '../../rpc/status.ts';
import { apiError } from '../errors.ts';
import { CONCURRENCY_ERROR_CODES, concurrencyError, withoutStatus } from './errors.ts';

const thrown = (error: unknown) =>
  withoutStatus(async () => {
    throw error;
  });

describe('lock and election errors', () => {
  it('each have a unique message', () => {
    const messages = CONCURRENCY_ERROR_CODES.map((code) => concurrencyError(code).message);
    expect(new Set(messages).size).toBe(CONCURRENCY_ERROR_CODES.length);
  });

  it.each([...CONCURRENCY_ERROR_CODES.map(concurrencyError), ...NODE_ERROR_CODES.map(apiError)])(
    'are returned with status UNKNOWN, except for an exceeded deadline: $code',
    async (error) => {
      const status =
        error.code === 'DeadlineExceeded' ? RpcStatus.DEADLINE_EXCEEDED : RpcStatus.UNKNOWN;
      const expected = { status, message: error.message };
      await expect(thrown(error)).rejects.toBeInstanceOf(RpcError);
      await expect(thrown(error)).rejects.toMatchObject(expected);
    },
  );

  it('pass through unchanged if they are an RpcError or an unexpected exception', async () => {
    const chosen = new RpcError(RpcStatus.CANCELLED, 'x');
    await expect(thrown(chosen)).rejects.toBe(chosen);
    const defect = new TypeError('x');
    await expect(thrown(defect)).rejects.toBe(defect);
  });
});
