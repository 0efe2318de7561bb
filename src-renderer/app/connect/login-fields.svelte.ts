import type { AccessInput, ProfileView } from '#contract/clusters/profiles.ts';
import { TOKEN_USER } from '#contract/clusters/store-address.ts';

/** The user and password of the connection form. For Consul, the password is the token. */
export class LoginFields {
  user = $state('');
  password = $state('');
  /** The user whose password is saved, or ''. */
  #savedUser = $state('');

  readonly #isToken: () => boolean;

  constructor(isToken: () => boolean = () => false) {
    this.#isToken = isToken;
  }

  readonly #name = $derived.by(() => {
    if (!this.#isToken()) return this.user.trim();
    return this.password !== '' || this.#savedUser !== '' ? TOKEN_USER : '';
  });
  readonly hasUser = $derived(this.#name !== '');
  /** True if an empty `password` keeps the saved password, which is never used for another user. */
  readonly keepsPassword = $derived(this.#savedUser !== '' && this.#name === this.#savedUser);

  /** True if a user is entered, but no password is typed or saved. */
  readonly lacksPassword = $derived(this.hasUser && this.password === '' && !this.keepsPassword);

  load({ user, hasPassword }: ProfileView): void {
    this.user = user ?? '';
    this.#savedUser = hasPassword ? this.user : '';
  }

  /** Stops using the saved password. A token needs this, because it has no user field to clear. */
  removeSaved(): void {
    this.#savedUser = '';
  }

  input(): Pick<AccessInput, 'user'> {
    if (!this.hasUser) return {};
    const isStored = this.password === '' && this.keepsPassword;
    return { user: { name: this.#name, ...(isStored ? {} : { password: this.password }) } };
  }
}
