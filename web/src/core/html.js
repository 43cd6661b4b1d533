import htm from 'htm';
import { h } from 'preact';

/** Builds elements from a template. Interpolated values are always text or properties, never markup. */
export const html = htm.bind(h);

/** @typedef {import('preact').ComponentChildren} Children */

/**
 * The value of the form field that an event is about.
 * @param {Event} event
 */
export const fieldValue = (event) => /** @type {HTMLInputElement} */ (event.currentTarget).value;

/** @param {Event} event */
export const isChecked = (event) => /** @type {HTMLInputElement} */ (event.currentTarget).checked;
