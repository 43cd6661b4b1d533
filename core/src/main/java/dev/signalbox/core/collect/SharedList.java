package dev.signalbox.core.collect;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;

/**
 * An immutable list with structural sharing: an update copies only the path to the changed element.
 * The elements are the leaves of a 32-way tree.
 */
public final class SharedList<E> extends AbstractList<E> implements RandomAccess {
  private static final int LEVEL_BITS = 5;
  private static final int WIDTH = 1 << LEVEL_BITS;

  private final int size;

  /** How far to shift an index right to get its slot in the root. */
  private final int shift;

  private final Object[] root;

  private SharedList(int size, int shift, Object[] root) {
    this.size = size;
    this.shift = shift;
    this.root = root;
  }

  /** Returns an immutable copy. Lists of at most one element stay JDK lists, to save memory. */
  public static <E> List<E> copyOf(List<E> list) {
    if (list.size() <= 1 || list instanceof SharedList<E>) {
      return list.size() <= 1 ? List.copyOf(list) : list;
    }
    SharedList<E> result = new SharedList<>(0, 0, new Object[0]);
    for (E element : list) {
      result = result.plus(element);
    }
    return result;
  }

  /** Returns a copy with the element appended. */
  public static <E> List<E> grown(List<E> list, E element) {
    return list.isEmpty() ? List.of(element) : shared(list).plus(element);
  }

  /** Returns a copy with the element at the index replaced. */
  public static <E> List<E> replaced(List<E> list, int index, E element) {
    return list.size() == 1 ? List.of(element) : shared(list).with(index, element);
  }

  private static <E> SharedList<E> shared(List<E> list) {
    if (list instanceof SharedList<E> shared) {
      return shared;
    }
    return new SharedList<E>(list.size(), 0, list.toArray());
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  @SuppressWarnings("unchecked") // Only elements are ever put into leaves.
  public E get(int index) {
    if (index < 0 || index >= size) {
      throw new IndexOutOfBoundsException(index + " of " + size);
    }
    Object[] node = root;
    for (int below = shift; below > 0; below -= LEVEL_BITS) {
      node = (Object[]) node[index >>> below & WIDTH - 1];
    }
    return (E) node[index & WIDTH - 1];
  }

  private SharedList<E> with(int index, E element) {
    if (index < 0 || index >= size) {
      throw new IndexOutOfBoundsException(index + " of " + size);
    }
    return new SharedList<>(size, shift, changed(root, shift, index, element));
  }

  private SharedList<E> plus(E element) {
    boolean full = size == WIDTH << shift;
    Object[] from = full ? new Object[] {root} : root;
    int levels = full ? shift + LEVEL_BITS : shift;
    return new SharedList<>(size + 1, levels, changed(from, levels, size, element));
  }

  /** Copies the node with the element set at the index. An index just past the end appends. */
  private static Object[] changed(Object[] node, int shift, int index, Object element) {
    int slot = index >>> shift & WIDTH - 1;
    Object[] copy = Arrays.copyOf(node, Math.max(node.length, slot + 1));
    if (shift == 0) {
      copy[slot] = element;
    } else {
      Object[] below = slot < node.length ? (Object[]) node[slot] : new Object[0];
      copy[slot] = changed(below, shift - LEVEL_BITS, index, element);
    }
    return copy;
  }
}
