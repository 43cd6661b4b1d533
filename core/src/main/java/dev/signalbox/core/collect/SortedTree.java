package dev.signalbox.core.collect;

import java.util.AbstractCollection;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToIntBiFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** An immutable sorted set: an AVL tree with structural sharing and logarithmic changes. */
public final class SortedTree<T> {
  private record Node<T>(
      @Nullable Node<T> left, T value, @Nullable Node<T> right, int height, int size) {}

  private final Comparator<T> order;
  private final @Nullable Node<T> root;

  private SortedTree(Comparator<T> order, @Nullable Node<T> root) {
    this.order = order;
    this.root = root;
  }

  public static <T> SortedTree<T> empty(Comparator<T> order) {
    return new SortedTree<>(order, null);
  }

  public int size() {
    return size(root);
  }

  /** The length of a leading range for which the predicate holds. Takes logarithmic time. */
  public int countWhile(Predicate<T> leading) {
    int count = 0;
    for (Node<T> node = root; node != null; ) {
      boolean counts = leading.test(node.value);
      count += counts ? size(node.left) + 1 : 0;
      node = counts ? node.right : node.left;
    }
    return count;
  }

  /** The element that sorts equal to this one. */
  public Optional<T> find(T value) {
    return Optional.ofNullable(search(value, order::compare));
  }

  /** The element that matches a key. {@code compare} must agree with the tree's order. */
  public <K> @Nullable T search(K key, ToIntBiFunction<K, T> compare) {
    Node<T> node = root;
    while (node != null) {
      int side = compare.applyAsInt(key, node.value);
      if (side == 0) {
        return node.value;
      }
      node = side < 0 ? node.left : node.right;
    }
    return null;
  }

  /** Adds values that are distinct and in order. An empty tree takes linear time for that. */
  public SortedTree<T> withSorted(List<T> values) {
    if (root == null) {
      return new SortedTree<>(order, balanced(values));
    }
    SortedTree<T> tree = this;
    for (T value : values) {
      tree = tree.with(value);
    }
    return tree;
  }

  private static <T> @Nullable Node<T> balanced(List<T> values) {
    int middle = values.size() / 2;
    return values.isEmpty()
        ? null
        : join(
            balanced(values.subList(0, middle)),
            values.get(middle),
            balanced(values.subList(middle + 1, values.size())));
  }

  /** Adds the value, or replaces the element that sorts equal to it. */
  public SortedTree<T> with(T value) {
    return new SortedTree<>(order, insert(root, value));
  }

  public SortedTree<T> without(T value) {
    return find(value).isEmpty() ? this : new SortedTree<>(order, delete(root, value));
  }

  public Stream<T> stream() {
    return from(_ -> false);
  }

  public Collection<T> asCollection() {
    return new AbstractCollection<>() {
      @Override
      public Iterator<T> iterator() {
        return SortedTree.this.stream().iterator();
      }

      @Override
      public int size() {
        return SortedTree.this.size();
      }
    };
  }

  /** The elements in order, without a leading range for which the predicate holds. */
  public Stream<T> from(Predicate<T> skipped) {
    Deque<Node<T>> path = new ArrayDeque<>();
    Node<T> node = root;
    while (node != null) {
      if (skipped.test(node.value)) {
        node = node.right;
      } else {
        path.push(node);
        node = node.left;
      }
    }
    Iterator<T> rest =
        new Iterator<>() {
          @Override
          public boolean hasNext() {
            return !path.isEmpty();
          }

          @Override
          public T next() {
            Node<T> next = path.pop();
            for (Node<T> below = next.right; below != null; below = below.left) {
              path.push(below);
            }
            return next.value;
          }
        };
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(rest, Spliterator.ORDERED), false);
  }

  /**
   * Reports how a later version differs, without visiting the subtrees that both share. A replaced
   * element is reported as removed and added.
   */
  @SuppressWarnings("ReferenceEquality") // Shared subtrees are the same object.
  public void compare(SortedTree<T> later, Consumer<T> removed, Consumer<T> added) {
    Deque<Node<T>> old = new ArrayDeque<>(Stream.ofNullable(root).toList());
    Deque<Node<T>> now = new ArrayDeque<>(Stream.ofNullable(later.root).toList());
    while (!old.isEmpty() || !now.isEmpty()) {
      if (old.peek() == now.peek()) {
        old.pop();
        now.pop();
      } else if (Math.max(height(old.peek()), height(now.peek())) > 1) {
        split(height(old.peek()) >= height(now.peek()) ? old : now);
      } else {
        int side =
            old.isEmpty()
                ? 1
                : now.isEmpty() ? -1 : order.compare(old.element().value, now.element().value);
        T before = side <= 0 ? old.pop().value : null;
        T after = side >= 0 ? now.pop().value : null;
        if (before != after) {
          Optional.ofNullable(before).ifPresent(removed);
          Optional.ofNullable(after).ifPresent(added);
        }
      }
    }
  }

  private static <T> void split(Deque<Node<T>> stack) {
    Node<T> node = stack.pop();
    Optional.ofNullable(node.right).ifPresent(stack::push);
    stack.push(new Node<>(null, node.value, null, 1, 1));
    Optional.ofNullable(node.left).ifPresent(stack::push);
  }

  private Node<T> insert(@Nullable Node<T> node, T value) {
    if (node == null) {
      return join(null, value, null);
    }
    int side = order.compare(value, node.value);
    if (side == 0) {
      return join(node.left, value, node.right);
    }
    return side < 0
        ? balance(insert(node.left, value), node.value, node.right)
        : balance(node.left, node.value, insert(node.right, value));
  }

  private @Nullable Node<T> delete(@Nullable Node<T> node, T value) {
    if (node == null) {
      return null;
    }
    int side = order.compare(value, node.value);
    if (side != 0) {
      return side < 0
          ? balance(delete(node.left, value), node.value, node.right)
          : balance(node.left, node.value, delete(node.right, value));
    }
    Node<T> next = node.right;
    if (next == null) {
      return node.left;
    }
    while (next.left != null) {
      next = next.left;
    }
    return balance(node.left, next.value, delete(node.right, next.value));
  }

  private static <T> Node<T> balance(@Nullable Node<T> left, T value, @Nullable Node<T> right) {
    if (left != null && left.height > height(right) + 1) {
      Node<T> inner = left.right;
      return inner == null || height(left.left) >= inner.height
          ? join(left.left, left.value, join(inner, value, right))
          : join(
              join(left.left, left.value, inner.left),
              inner.value,
              join(inner.right, value, right));
    }
    if (right != null && right.height > height(left) + 1) {
      Node<T> inner = right.left;
      return inner == null || height(right.right) >= inner.height
          ? join(join(left, value, inner), right.value, right.right)
          : join(
              join(left, value, inner.left),
              inner.value,
              join(inner.right, right.value, right.right));
    }
    return join(left, value, right);
  }

  private static <T> Node<T> join(@Nullable Node<T> left, T value, @Nullable Node<T> right) {
    int height = 1 + Math.max(height(left), height(right));
    return new Node<>(left, value, right, height, size(left) + 1 + size(right));
  }

  private static int size(@Nullable Node<?> node) {
    return node == null ? 0 : node.size;
  }

  private static int height(@Nullable Node<?> node) {
    return node == null ? 0 : node.height;
  }
}
