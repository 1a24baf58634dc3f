/**
 * Returns the number that would be at a position if the numbers were sorted. Changes their order.
 */
export function selectRanked(numbers: Float64Array, position: number): number {
  let [left, right] = [0, numbers.length - 1];
  while (left < right) {
    // A random choice, since with a fixed one somebody could send numbers that make this slow.
    const pivot = numbers[left + Math.floor(Math.random() * (right - left + 1))]!;
    let [i, j] = [left, right];
    while (i <= j) {
      while (numbers[i]! < pivot) i++;
      while (numbers[j]! > pivot) j--;
      if (i > j) break;
      const number = numbers[i]!;
      numbers[i++] = numbers[j]!;
      numbers[j--] = number;
    }
    if (position <= j) right = j;
    else if (position >= i) left = i;
    else break;
  }
  return numbers[position]!;
}
